anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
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
  port: 443
  protocol: HTTP
  tls: {mode: MUTUAL, credentialName: api-client}
