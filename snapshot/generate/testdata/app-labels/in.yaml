# Services and clients use all labels of their apps. The app batch has none, so neither the route nor the
# NetworkPolicy selects it. The service all overrides the labels of its app with one that selects more pods.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps:
    api: {labels: {name: api, release: a}}
    db: {labels: {name: db, release: a}}
    web: {labels: {name: web, release: a}}
  placements: [{apps: [api, batch, db, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: prod}
spec:
  port: 80
  protocol: HTTP
  clients: [batch, web]
  routes: [{name: patient, match: [{clients: [batch, web]}], timeout: 30s}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: all, project: shop, group: prod}
spec: {app: api, labels: {name: api}, port: 81, authorization: open}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db, project: shop, group: prod}
spec:
  port: 5432
  mesh: none
  clients: [batch, web]
