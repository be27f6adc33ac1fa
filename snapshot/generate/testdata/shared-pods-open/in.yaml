# An open service has the same pods as one that limits its callers.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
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
metadata: {name: web, project: shop, group: prod}
spec:
  labels: {app: web}
  port: 80
  protocol: HTTP
  clients: [{name: front, app: web, labels: {app: front}, serviceAccount: front}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: other, project: shop, group: prod}
spec: {app: web, labels: {app: web}, port: 81, protocol: HTTP, authorization: open}
