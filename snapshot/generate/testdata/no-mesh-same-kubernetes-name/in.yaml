apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: ingress, role: ingress, addresses: [192.0.2.11]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: c}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps:
    db: {labels: {app: db}, serviceAccount: "*"}
    other: {labels: {app: other}, serviceAccount: "*"}
    web: {labels: {app: web}}
  placements:
  - {apps: [db], clusters: [a]}
  - {apps: [other], clusters: [b]}
  - {apps: [web], clusters: [b, c]}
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
metadata: {name: other, project: shop, group: prod}
spec: {serviceName: db, port: 5432, globalName: other.example}
