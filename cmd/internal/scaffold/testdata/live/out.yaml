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
# TODO: Clients of this service can reach its ports on all pods of Service db-headless. If the other pods use the same
#       ports, limit each client with access rules.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db-primary, project: shop, group: shop}
spec:
  app: db
  port: 5432
  protocol: TCP
  authorization: audit
  targetPort: 5432
# warning: Pod db-1 and Pod db-2 can't be told apart, because Service db-headless selects them all and makes them one app. A client of one can call the same port on the others, unless access rules limit its paths
