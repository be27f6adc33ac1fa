anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - {name: ingress, role: ingress, addresses: [192.0.2.11]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec: {}
---
anchor: /v2/cluster-providers/edge/clusters/c
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: db
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: other
      clusters: [{clusterProvider: edge, cluster: b}]
    - app: web
      clusters: [{clusterProvider: edge, cluster: b}, {clusterProvider: edge, cluster: c}]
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
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: [198.51.100.0/24]}
---
anchor: /v2/projects/shop/groups/prod/services/other
spec:
  app: other
  labels: {app: other}
  serviceName: db
  port: 5432
  protocol: TCP
  globalName: other.example
