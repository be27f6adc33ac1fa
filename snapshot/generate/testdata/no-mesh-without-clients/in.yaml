apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {db: {labels: {app: db}, serviceAccount: "*"}}
  placements: [{apps: [db], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db, project: shop, group: prod}
spec: {port: 5432, mesh: none}
