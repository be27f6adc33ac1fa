# Two groups each have a service shop/reviews, on different clusters. Where one runs,
# calls to shop/reviews must reach it, even if they come from a client of the other.
anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}
---
anchor: /v2/projects/shop/groups/one
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters: [{clusterProvider: edge, cluster: a}]
---
anchor: /v2/projects/shop/groups/one/services/reviews
spec: {app: reviews, labels: {app: reviews}, serviceName: reviews, port: 9080, protocol: HTTP, globalName: reviews-one.mesh.internal}
---
anchor: /v2/projects/shop/groups/two
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters: [{clusterProvider: edge, cluster: b}]
    - app: web
      clusters: [{clusterProvider: edge, cluster: a}]
---
anchor: /v2/projects/shop/groups/two/services/reviews
spec: {app: reviews, labels: {app: reviews}, serviceName: reviews, port: 9080, protocol: HTTP, globalName: reviews-two.mesh.internal}
---
anchor: /v2/projects/shop/groups/two/services/reviews/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
