# The pods on b, which has no ingress gateway, admit no gateway. So the ingress of a keeps to its own pods.
anchor: /v2/cluster-providers/edge/clusters/a
spec:
  network: net-a
  region: eu
  zone: eu-1
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}
    - {name: ingressgateway, role: ingress, addresses: [203.0.113.10]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  network: net-b
  region: eu
  zone: eu-2
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}
  trustDomain: b.example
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
  targetPort: 8080
  externalSupport: true
  externalName: cart.example.com
  jwt: [{issuer: 'https://id.example.com', jwksUri: 'https://id.example.com/keys'}]
