apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  clusterDomain: k8s.local
  gateways: [{name: egress, role: egress, selector: {app: egress}, ports: {https: 8443}}]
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
  port: 443
  protocol: TLS
  egressGateway: true
