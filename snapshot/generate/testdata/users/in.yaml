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
    - app: web
      clusters:
        - {clusterProvider: edge, cluster: a}
  serviceAccounts:
    web: web
---
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app: reviews}
  serviceName: reviews
  port: 80
  protocol: HTTP
  jwt:
    - issuer: https://login.example
      jwksUri: https://login.example/keys
    - issuer: https://partner.example/
      jwksUri: https://partner.example/keys
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web
spec:
  app: web
  labels: {app: web}
  namespaces: []
  cidrs: [10.1.0.0/16]
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web/access-points/any-user
spec:
  action: ALLOW
  url: [/profile]
  access: [GET]
  users:
    - {issuer: "https://login.example"}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web/access-points/plain
spec:
  action: ALLOW
  url: [/public/*]
  access: [GET]
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web/access-points/several
spec:
  action: ALLOW
  url: [/orders/*]
  access: ["*"]
  users:
    - {issuer: "https://login.example", subjects: [bob, alice]}
    - {issuer: "https://partner.example/", subjects: [carol]}
    - {issuer: "https://login.example", claims: {groups: [staff, admin], "[realm_access][roles]": [shop]}}
    - {issuer: "https://login.example", subjects: [tenant/dave]}
