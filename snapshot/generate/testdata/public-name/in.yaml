# Anybody can register shop.global.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {pay: {labels: {app: pay}}}
  placements: [{apps: [pay, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: pay, project: shop, group: prod}
spec: {port: 80, protocol: HTTP, globalName: pay.shop.global, authorization: open}
