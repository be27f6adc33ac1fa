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
# TODO: This service and Service db-headless belong to the same app, so clients of this service can reach this service's
#       ports on the pods of both services.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db-primary, project: shop, group: shop}
spec:
  app: db
  port: 5432
  protocol: TCP
  authorization: audit
  targetPort: 5432
