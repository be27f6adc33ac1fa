anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
---
anchor: /v2/cluster-providers/edge/clusters/b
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
anchor: /v2/projects/shop/groups/prod/external-services/a
spec:
  app: cart
  externalServiceName: api.example.com
  port: 80
  protocol: HTTP
---
anchor: /v2/projects/shop/groups/prod/external-services/b
spec:
  app: cart
  externalServiceName: api.example.com
  port: 443
  protocol: TLS
---
anchor: /v2/projects/shop/groups/prod/external-services/c
spec:
  app: cart
  externalServiceName: api.example.com
  port: 8443
  protocol: HTTP
  tls: {}
---
anchor: /v2/projects/shop/groups/prod/external-services/d
spec:
  app: cart
  labels: {app: cart}
  externalServiceName: api.example.com
  port: 9443
  protocol: HTTP
  tls: {mode: MUTUAL, credentialName: api-client}
---
anchor: /v2/projects/shop/groups/more
spec:
  namespace: shop
  placements:
    - app: cart
      clusters:
        - {clusterProvider: edge, cluster: b}
---
anchor: /v2/projects/shop/groups/more/external-services/a
spec:
  app: cart
  externalServiceName: api.example.com
  port: 80
  protocol: HTTP
