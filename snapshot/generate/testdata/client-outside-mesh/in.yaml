# A client outside the mesh is recognized only by its addresses. Workloads in the
# namespace of its group are not this client.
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
metadata: {name: plain, project: shop, group: prod}
spec:
  app: web
  labels: {app: plain}
  port: 80
  protocol: HTTP
  tlsMode: DISABLE
  clients: [{name: legacy, app: vm, labels: {app: vm}, cidrs: [10.1.0.0/16]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: prod}
spec:
  labels: {app: web}
  port: 80
  protocol: HTTP
  clients: [{name: legacy, app: vm, labels: {app: vm}, cidrs: [10.1.0.0/16]}]
