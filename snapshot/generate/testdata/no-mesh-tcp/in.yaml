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
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps:
    db: {labels: {app: db}, serviceAccount: "*"}
    web: {labels: {app: web}}
    batch: {labels: {app: batch}, serviceAccount: "*"}
  placements:
  - {apps: [db], clusters: [a]}
  - {apps: [web], clusters: [b]}
  - {apps: [batch], clusters: [a]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db, project: shop, group: prod}
spec:
  port: 5432
  targetPort: 15432
  mesh: none
  clients:
  - batch
  - {name: web, cidrs: [198.51.100.0/24, "2001:db8:b::/48"]}
