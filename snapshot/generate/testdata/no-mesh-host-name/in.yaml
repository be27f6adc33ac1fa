anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - {name: ingress, role: ingress, addresses: [gw.a.example.com]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  gateways:
    - {name: ingress, role: ingress, addresses: [gw.b.example.com]}
---
anchor: /v2/cluster-providers/edge/clusters/c
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: db
      clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}]
    - app: web
      clusters: [{clusterProvider: edge, cluster: c}]
---
anchor: /v2/projects/shop/groups/prod/services/db
spec:
  app: db
  labels: {app: db}
  serviceName: db
  port: 5432
  protocol: TCP
  serviceMesh: none
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
