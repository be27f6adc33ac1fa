apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  placements: [{apps: [cart], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: pay, project: shop, group: prod}
spec: {app: cart, host: api.example.com, port: 443, protocol: HTTP, tls: {mode: NONE}}
