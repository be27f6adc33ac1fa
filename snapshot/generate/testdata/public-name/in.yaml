# Anybody can register shop.global.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - {app: pay, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: web, clusters: [{clusterProvider: edge, cluster: a}]}
---
anchor: /v2/projects/shop/groups/prod/services/pay
spec: {app: pay, labels: {app: pay}, serviceName: pay, port: 80, protocol: HTTP, globalName: pay.shop.global, authorization: open}
