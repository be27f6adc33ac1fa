# Two services have the same pods and differ in mutual TLS. Each keeps its mode on its
# own ports.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {web: {labels: {app: web}, serviceAccount: "*"}}
  placements: [{apps: [web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: prod}
spec: {port: 80, targetPort: 8080, protocol: HTTP}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: probe, project: shop, group: prod}
spec:
  app: web
  ports:
  - {port: 9000, protocol: TCP}
  - {port: 81, protocol: HTTP, targetPort: 8080}
  tlsMode: DISABLE
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: old, project: shop, group: prod}
spec: {app: web, port: 7000, mesh: none}
