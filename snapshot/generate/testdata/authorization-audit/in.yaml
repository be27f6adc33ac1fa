# Audited services get dry-run policies, an access log, and no PeerAuthentication.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: ingress, role: ingress, addresses: [203.0.113.1]}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {server: {serviceAccount: "*"}}
  placements: [{apps: [server, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: cart, project: shop, group: prod}
spec:
  app: server
  labels: {app: cart}
  port: 80
  targetPort: 80
  protocol: HTTP
  authorization: audit
  openPorts: [9090]
  expose: {hosts: [cart.example.com]}
  clients:
  - {name: web, labels: {app: web}, allow: [GET /items/*]}
  - {name: ops, app: web, labels: {app: ops}, serviceAccount: ops, deny: [DELETE *]}
  - {name: partner, labels: {app: partner}, cidrs: [198.51.100.0/24]}
---
# The other service of these pods stays closed, and is not audited.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db, project: shop, group: prod}
spec: {app: server, labels: {app: db}, port: 5432, targetPort: 5432, authorization: audit}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db-admin, project: shop, group: prod}
spec: {app: server, labels: {app: db}, port: 80, targetPort: 80, protocol: HTTP}
---
# Only a sidecar can audit.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: bare, project: shop, group: prod}
spec:
  app: server
  labels: {app: bare}
  port: 80
  targetPort: 80
  protocol: HTTP
  authorization: audit
  mesh: no-proxy
