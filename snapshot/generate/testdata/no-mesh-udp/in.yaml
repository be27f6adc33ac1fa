anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - {name: planned, role: ingress}
    - {name: ingress, role: ingress, addresses: [192.0.2.11, 192.0.2.12]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: dns
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: web
      clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}]
---
anchor: /v2/projects/shop/groups/prod/services/dns
spec:
  app: dns
  labels: {app: dns}
  serviceName: dns
  port: 53
  protocol: UDP
  targetPort: 5353
  ports: [{port: 53, protocol: TCP, targetPort: 5353}]
  serviceMesh: none
  authorization: open
---
anchor: /v2/projects/shop/groups/prod/services/dns/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
