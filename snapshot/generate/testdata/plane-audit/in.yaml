# Ambient pods get no dry-run policies: older releases of Istio would enforce them.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {dataPlane: ambient}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {server: {labels: {app: cart}, serviceAccount: "*"}, web: {labels: {app: web}}}
  placements: [{apps: [server, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: cart, project: shop, group: prod}
spec:
  app: server
  port: 80
  targetPort: 80
  protocol: HTTP
  authorization: audit
  clients: [web]
