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
metadata: {name: pay, project: shop, group: prod}
spec:
  app: cart
  labels: {app: cart}
  host: api.example.com
  port: 8080
  protocol: GRPC
  egressGateway: true
