apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: ingress, role: ingress, addresses: [gw.a.example.com]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec: {gateways: [{name: ingress, role: ingress, addresses: [gw.b.example.com]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: c}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {db: {labels: {app: db}, serviceAccount: "*"}, web: {labels: {app: web}, serviceAccount: "*"}}
  placements:
  - {apps: [db], clusters: [a, b]}
  - {apps: [web], clusters: [c]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db, project: shop, group: prod}
spec:
  port: 5432
  mesh: none
  clients: [web]
