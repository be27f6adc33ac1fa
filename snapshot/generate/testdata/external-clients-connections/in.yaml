# Gateways check the addresses of connections: by the port of their pods, or by the server name. The
# record lacks that port for the cache, which therefore is not exposed.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  gateways:
  - {name: in, role: ingress, namespace: edge, addresses: [198.51.100.1], tcpPorts: [{port: 5432, targetPort: 15432}]}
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
metadata: {name: db, project: shop, group: prod}
spec:
  app: web
  labels: {app: db}
  port: 5432
  protocol: TCP
  expose: {hosts: [db.example.com]}
  clients:
  - {name: office, labels: {app: office}, cidrs: [203.0.113.0/24]}
  - {name: guests, labels: {app: guests}, cidrs: [203.0.113.128/25], deny: ["* *"]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: vault, project: shop, group: prod}
spec:
  app: web
  labels: {app: vault}
  port: 8443
  protocol: TLS
  expose: {hosts: [vault.example.com]}
  clients: [{name: office, labels: {app: office}, cidrs: [203.0.113.0/24]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: cache, project: shop, group: prod}
spec:
  app: web
  labels: {app: cache}
  port: 6379
  protocol: REDIS
  expose: {hosts: [cache.example.com]}
  clients: [{name: office, labels: {app: office}, cidrs: [203.0.113.0/24]}]
