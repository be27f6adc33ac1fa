# The hash chooses among the pods on a. The client on b sees only a gateway, and the write says so.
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
    - {app: cart, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: web, clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}]}
---
anchor: /v2/projects/shop/groups/prod/services/cart
spec:
  app: cart
  labels: {app: cart}
  serviceName: cart
  port: 80
  protocol: HTTP
  trafficPolicy:
    loadBalancing:
      consistentHash: {httpHeader: x-user}
    tcpKeepalive: {time: 1m, probes: 5}
    idleTimeout: 8h
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/web
spec: {app: web, labels: {app: web}, serviceAccount: web, namespaces: [], cidrs: []}
