# Clusters lose the addresses of their ingress gateways, and an egress gateway. Nothing
# leads to these any more, and no call goes around the egress gateway.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  gateways:
  - {name: ingress, role: ingress, namespace: istio-ingress, addresses: [203.0.113.10]}
  - {name: egress, role: egress, namespace: istio-egress}
  dns: {provider: aws, zone: example.com}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {web: {serviceAccount: "*"}, batch: {labels: {app: batch}}}
  placements:
  - {apps: [web], clusters: [a]}
  - {apps: [batch], clusters: [b]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: prod}
spec: {labels: {app: web}, port: 80, protocol: HTTP, expose: {hosts: [web.example.com]}}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db, project: shop, group: prod}
spec:
  app: web
  labels: {app: db}
  port: 5432
  mesh: none
  clients: [{name: batch, cidrs: [192.0.2.0/24]}]
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: pay, project: shop, group: prod}
spec:
  app: web
  host: api.example.com
  port: 80
  protocol: HTTP
  tls: {mode: SIMPLE}
  egressGateway: true
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: ingress, role: ingress, namespace: istio-ingress}], dns: {provider: aws, zone: example.com}}
