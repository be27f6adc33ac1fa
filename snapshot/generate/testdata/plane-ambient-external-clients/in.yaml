# Only a waypoint sees the address of a caller outside the mesh, so the gateway calls through one.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  gateways: [{name: in, role: ingress, namespace: edge, addresses: [198.51.100.1]}]
  dataPlane: ambient
  istio: {version: 1.31.0}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {web: {labels: {app: api}, serviceAccount: "*"}}
  placements: [{apps: [web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: prod}
spec:
  app: web
  port: 8080
  targetPort: 8080
  protocol: HTTP
  expose: {hosts: [api.example.com]}
  clients: [{name: office, labels: {app: office}, cidrs: [203.0.113.0/24]}]
