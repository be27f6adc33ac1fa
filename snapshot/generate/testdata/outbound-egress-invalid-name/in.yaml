anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - {name: Egress_1, role: egress}
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod
spec:
  namespace: shop
  serviceAccounts: {cart: cart}
  placements:
    - app: cart
      clusters:
        - {clusterProvider: edge, cluster: a}
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main
spec: {}
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/pay
spec:
  app: cart
  externalServiceName: api.example.com
  port: 443
  protocol: TLS
  egressGateway: true
