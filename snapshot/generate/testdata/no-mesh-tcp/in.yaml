anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - {name: ingress, role: ingress, addresses: [192.0.2.11]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: db
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: web
      clusters: [{clusterProvider: edge, cluster: b}]
    - app: batch
      clusters: [{clusterProvider: edge, cluster: a}]
---
anchor: /v2/projects/shop/groups/prod/services/db
spec:
  app: db
  labels: {app: db}
  serviceName: db
  port: 5432
  protocol: TCP
  targetPort: 15432
  serviceMesh: none
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/batch
spec: {app: batch, labels: {app: batch}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: [198.51.100.0/24, "2001:db8:b::/48"]}
