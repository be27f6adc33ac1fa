anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - {name: istio-egressgateway, role: egress, namespace: istio-egress}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: cart
      clusters:
        - {clusterProvider: edge, cluster: a}
---
anchor: /v2/projects/shop/groups/prod/external-services/pay
spec:
  app: cart
  labels: {app: cart}
  externalServiceName: api.example.com
  port: 8080
  protocol: GRPC
  egressGateway: true
