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
anchor: /v2/projects/shop/groups/prod/external-services/api
spec:
  app: cart
  externalServiceName: api.example.com
  port: 80
  protocol: HTTP
  egressGateway: true
---
anchor: /v2/projects/shop/groups/prod/external-services/api-tls
spec:
  app: cart
  externalServiceName: api.example.com
  port: 443
  protocol: HTTP
  tls: {}
  egressGateway: true
---
anchor: /v2/projects/shop/groups/other
spec:
  namespace: bank
  placements:
    - app: cart
      clusters:
        - {clusterProvider: edge, cluster: a}
---
anchor: /v2/projects/shop/groups/other/external-services/api
spec:
  app: cart
  externalServiceName: api.example.com
  port: 80
  protocol: HTTP
  tls: {mode: MUTUAL, credentialName: bank-client}
  egressGateway: true
