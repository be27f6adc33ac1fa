anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - {name: eastwest, role: eastwest, addresses: [192.0.2.10]}
    - {name: ingress, role: ingress, addresses: [192.0.2.11]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: db
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: web
      clusters: [{clusterProvider: edge, cluster: b}]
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
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app: reviews}
  serviceName: reviews
  port: 9080
  protocol: HTTP
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
