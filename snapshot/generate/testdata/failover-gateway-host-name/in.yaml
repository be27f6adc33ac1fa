# A gateway has a host name. The local pods still come first.
anchor: /v2/cluster-providers/edge/clusters/a
spec:
  network: net-a
  region: eu
  zone: eu-1
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  network: net-b
  region: eu
  zone: eu-2
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [gateway.b.example]}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  serviceAccounts: {cart: cart}
  placements:
    - {app: cart, clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}]}
    - {app: web, clusters: [{clusterProvider: edge, cluster: a}]}
---
anchor: /v2/projects/shop/groups/prod/services/cart
spec:
  app: cart
  labels: {app: cart}
  serviceName: cart
  port: 80
  protocol: HTTP
  scope: fleet
  targetPort: 8080
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/web
spec: {app: web, labels: {app: web}, serviceAccount: web, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/cart/routes/canary
spec:
  split:
    - {weight: 90, version: {labels: {version: v1}}}
    - {weight: 10, version: {labels: {version: v2}}}
