apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    backup:
      labels: {app: backup}
      serviceAccount: backup
    db:
      labels: {cluster: db}
      serviceAccount: db
    web:
      labels: {app: web}
      serviceAccount: web
  namespace: shop
  placements:
  - apps: [backup, db, web]
    clusters: [shop-1]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db-headless, project: shop, group: shop}
spec:
  app: db
  port: 5432
  protocol: TCP
  authorization: audit
  headless: true
  targetPort: 5432
---
# TODO: Clients of this service can also reach its ports on all pods of Service db-headless, because they are one app.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db-primary, project: shop, group: shop}
spec:
  app: db
  port: 5432
  protocol: TCP
  authorization: audit
  targetPort: 5432
