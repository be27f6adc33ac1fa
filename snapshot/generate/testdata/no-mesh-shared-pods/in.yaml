anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: dns
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: web
      clusters: [{clusterProvider: edge, cluster: a}]
---
anchor: /v2/projects/shop/groups/prod/services/quiet
spec:
  app: dns
  labels: {app: dns}
  serviceName: quiet
  port: 7000
  protocol: TCP
  serviceMesh: none
---
anchor: /v2/projects/shop/groups/prod/services/dns
spec:
  app: dns
  labels: {app: dns}
  serviceName: dns
  port: 53
  protocol: TCP
  targetPort: 5353
---
anchor: /v2/projects/shop/groups/prod/services/dns/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/udp
spec:
  app: dns
  labels: {app: dns}
  serviceName: dns-udp
  port: 53
  targetPort: 5353
  protocol: UDP
  serviceMesh: none
---
anchor: /v2/projects/shop/groups/prod/services/udp/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
