apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: istio-egressgateway, role: egress, namespace: istio-egress}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {cart: {serviceAccount: "*"}}
  placements: [{apps: [cart], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: api, project: shop, group: prod}
spec: {app: cart, host: api.example.com, port: 80, protocol: HTTP, egressGateway: true}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: api-tls, project: shop, group: prod}
spec: {app: cart, host: api.example.com, port: 443, protocol: HTTP, tls: {}, egressGateway: true}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: other, project: shop}
spec:
  namespace: bank
  apps: {cart: {serviceAccount: "*"}}
  placements: [{apps: [cart], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: api, project: shop, group: other}
spec:
  app: cart
  host: api.example.com
  port: 80
  protocol: HTTP
  tls: {mode: MUTUAL, credentialName: bank-client}
  egressGateway: true
