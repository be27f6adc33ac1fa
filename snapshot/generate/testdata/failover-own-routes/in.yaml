# An Istio resource routes the Kubernetes name, so no generated route does.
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
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}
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
  targetPort: 80
  protocol: HTTP
  scope: fleet
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/web
spec: {app: web, labels: {app: web}, serviceAccount: web, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/istio-resources/cart
spec:
  clusters: {clusters: [{clusterProvider: edge, cluster: a}]}
  resource:
    apiVersion: networking.istio.io/v1
    kind: VirtualService
    metadata: {name: cart}
    spec:
      hosts: [cart]
      http: [{timeout: 5s, route: [{destination: {host: cart}}]}]
