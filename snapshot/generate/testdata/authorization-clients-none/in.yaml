anchor: /v2/cluster-providers/edge/clusters/a
spec:
  network: net-a
  region: eu
  zone: eu-1
  gateways:
    - name: eastwestgateway
      role: eastwest
      addresses: [192.0.2.10]
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters:
        - {clusterProvider: edge, cluster: a}
---
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app: reviews}
  serviceName: reviews
  port: 9080
  protocol: HTTP
  authorization: clients
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/cart
spec: {app: cart, labels: {app: cart}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/cart
deleted: true
