# Only the named app passes the gateway: by its label, by its service account, or by both.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: istio-egressgateway, role: egress}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {web: {serviceAccount: "*"}}
  placements: [{apps: [pay, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: bank-pay, project: shop, group: prod}
spec:
  app: pay
  labels: {app: pay}
  host: bank.example.com
  port: 80
  protocol: HTTP
  egressGateway: true
  tls: {mode: MUTUAL, credentialName: pay}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: bank-web, project: shop, group: prod}
spec:
  app: web
  labels: {app: web}
  host: bank.example.com
  port: 80
  protocol: HTTP
  egressGateway: true
  tls: {mode: MUTUAL, credentialName: web}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: db, project: shop, group: prod}
spec: {app: pay, host: db.example.com, port: 5432, egressGateway: true}
