anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - {name: ingress, role: ingress, addresses: [gw.a.example.com]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  gateways:
    - {name: ingress, role: ingress, addresses: [192.0.2.21, 2001:db8::21]}
---
anchor: /v2/cluster-providers/edge/clusters/c
spec:
  gateways:
    - {name: ingress, role: ingress, addresses: [2001:db8::31]}
---
anchor: /v2/cluster-providers/edge/clusters/d
spec:
  ipFamilies: [IPv4, IPv6]
---
anchor: /v2/cluster-providers/edge/clusters/e
spec:
  ipFamilies: [IPv6]
---
anchor: /v2/cluster-providers/edge/clusters/f
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: db
      clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}, {clusterProvider: edge, cluster: c}, {clusterProvider: edge, cluster: f}]
    - app: web
      clusters: [{clusterProvider: edge, cluster: d}, {clusterProvider: edge, cluster: e}]
---
anchor: /v2/projects/shop/groups/prod/services/db
spec:
  app: db
  labels: {app: db}
  serviceName: db
  port: 5432
  protocol: TCP
  serviceMesh: none
  headless: true
  authorization: clients
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: [198.51.100.0/24]}
