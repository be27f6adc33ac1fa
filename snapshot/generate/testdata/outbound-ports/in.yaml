anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec: {}
---
anchor: /v2/projects/shop/groups/store~v1~prod
spec:
  namespace: shop
  placements:
    - app: cart
      clusters:
        - {clusterProvider: edge, cluster: a}
---
anchor: /v2/projects/shop/groups/store~v1~prod/external-services/main~a
spec:
  app: cart
  externalServiceName: api.example.com
  port: 80
  protocol: HTTP
---
anchor: /v2/projects/shop/groups/store~v1~prod/external-services/main~b
spec:
  app: cart
  externalServiceName: api.example.com
  port: 443
  protocol: TLS
---
anchor: /v2/projects/shop/groups/store~v1~prod/external-services/main~c
spec:
  app: cart
  externalServiceName: api.example.com
  port: 8443
  protocol: HTTP
  tls: {}
---
anchor: /v2/projects/shop/groups/store~v1~prod/external-services/main~d
spec:
  app: cart
  appLabel: app=cart
  externalServiceName: api.example.com
  port: 9443
  protocol: HTTP
  tls: {mode: MUTUAL, credentialName: api-client}
---
anchor: /v2/projects/shop/groups/store~v1~more
spec:
  namespace: shop
  placements:
    - app: cart
      clusters:
        - {clusterProvider: edge, cluster: b}
---
anchor: /v2/projects/shop/groups/store~v1~more/external-services/main~a
spec:
  app: cart
  externalServiceName: api.example.com
  port: 80
  protocol: HTTP
