# Callers outside the mesh are clients. Only the office may call api. Everybody needs a token for
# orders, except on /health. The pods of legacy can't check addresses, so the gateway refuses all.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: in, role: ingress, namespace: edge, addresses: [198.51.100.1]}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {web: {serviceAccount: "*"}}
  placements: [{apps: [web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: prod}
spec:
  app: web
  labels: {app: api}
  port: 8080
  protocol: HTTP
  expose: {hosts: [api.example.com]}
  clients: [{name: office, labels: {app: office}, cidrs: [203.0.113.0/24], deny: ["* /admin"]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: orders, project: shop, group: prod}
spec:
  app: web
  labels: {app: orders}
  port: 8080
  protocol: HTTP
  expose: {hosts: [orders.example.com]}
  jwt: [{issuer: "https://id.example", jwksUri: "https://id.example/keys"}]
  clients:
  - name: public
    labels: {app: public}
    cidrs: [0.0.0.0/0, "::/0"]
    allow: [GET /health, {users: [{issuer: "https://id.example"}]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: legacy, project: shop, group: prod}
spec:
  app: web
  labels: {app: legacy}
  port: 8080
  protocol: HTTP
  expose: {hosts: [legacy.example.com]}
  mesh: no-proxy
  clients: [{name: office, labels: {app: office}, cidrs: [203.0.113.0/24]}]
