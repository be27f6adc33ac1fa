apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  gateways:
  - {name: eastwest, role: eastwest, addresses: [192.0.2.10]}
  - {name: ingress, role: ingress, addresses: [192.0.2.11]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps:
    reviews: {labels: {app: reviews}, serviceAccount: "*"}
    db: {labels: {app: db}, serviceAccount: "*"}
    web: {labels: {app: web}, serviceAccount: "*"}
  placements:
  - {apps: [reviews, db], clusters: [a]}
  - {apps: [web], clusters: [b]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db, project: shop, group: prod}
spec:
  port: 5432
  mesh: none
  clients: [{name: web, cidrs: [198.51.100.0/24]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  port: 9080
  protocol: HTTP
  clients: [web]
