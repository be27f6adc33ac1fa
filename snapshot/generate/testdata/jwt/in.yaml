apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  network: net-a
  region: eu
  zone: eu-1
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {reviews: {labels: {app: reviews}, serviceAccount: "*"}, web: {labels: {app: web}}}
  placements: [{apps: [reviews, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  port: 80
  protocol: HTTP
  jwt:
  - issuer: "https://login.example"
    jwksUri: "https://login.example/keys"
    audiences: [shop, store]
    forwardOriginalToken: true
  - issuer: partner
    jwks: '{"keys":[{"kty":"EC","crv":"P-256","kid":"1","x":"f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU","y":"x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0"}]}'
  clients: [web]
