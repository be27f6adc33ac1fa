apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {reviews: {labels: {app: reviews}, serviceAccount: "*"}, web: {labels: {app: web}}}
  placements: [{apps: [reviews, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  port: 9080
  protocol: TLS
  clients: [{name: web, allow: [{name: read, ports: [9080]}]}]
  routes:
  - name: canary
    split: [{weight: 90, version: {labels: {version: v1}}}, {weight: 10, version: {labels: {version: v2}}}]
