# A change to fleet.yaml: the catalog runs in both clusters. The frontend calls the
# instance in its own cluster, and fails over to the other instance.
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  namespace: shop
  apps:
    catalog: {labels: {app: catalog}}
    frontend: {labels: {app: frontend}}
  placements:
  - {apps: [catalog], clusters: [shop-1, shop-2]}
  - {apps: [frontend], clusters: [shop-2]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: shop, group: prod}
spec:
  port: 8080
  protocol: HTTP
  targetPort: 8080
  scope: fleet # by default, the frontend would call only the catalog in its own cluster
  clients:
  - name: frontend
    serviceAccount: frontend
    allow: [GET /items, GET /items/*]
