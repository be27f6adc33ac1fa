apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    orders:
      labels: {app.kubernetes.io/instance: prod, app.kubernetes.io/name: orders}
      serviceAccount: orders
    orders-migration:
      labels: {app.kubernetes.io/name: orders-migration}
      serviceAccount: orders-migration
  namespace: shop
  placements:
  - apps: [orders, orders-migration]
    clusters: [shop-1]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: orders, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  targetPort: 8080
