# Callers outside the mesh need a token, although no client rule is declared.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: in, role: ingress, namespace: edge, addresses: [198.51.100.1]}]}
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
  protocol: HTTP
  expose: {hosts: [api.example.com]}
  jwt: [{issuer: "https://id.example", jwksUri: "https://id.example/keys"}]
