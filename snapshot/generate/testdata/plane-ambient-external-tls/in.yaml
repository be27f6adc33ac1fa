# A cluster becomes ambient after the intents were written. The hosts get no endpoints, so that no call leaves in plain text.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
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
  tls: {mode: MUTUAL, credentialName: pay}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: maps, project: shop, group: prod}
spec:
  app: web
  labels: {app: web}
  host: maps.example.com
  port: 443
  protocol: TLS
  egressGateway: true
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {dataPlane: ambient, gateways: [{name: egress, role: egress}]}
