apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: retail}
spec:
  namespace: shop
  apps:
    storefront: {labels: {app: web}, serviceAccount: web} # renamed by the user
    catalog: {labels: {app: catalog}}
    db: {labels: {app: db}}
  placements:
  - {apps: [till], clusters: [shop-2]}
  - {apps: [storefront, catalog, db], selector: {tier: shop}}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: storefront, project: retail, group: prod}
spec: {serviceName: web, port: 80, protocol: HTTP, targetPort: 8080, openPorts: [9090], clients: [{name: till, allow: [GET /*]}]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: retail, group: prod, description: The items.}
spec: {ports: [{port: 80, protocol: HTTP, targetPort: 8080}, {port: 9000, protocol: GRPC}], scope: region, clients: [storefront]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db, project: retail, group: prod}
spec: {port: 5432, authorization: audit, clients: [catalog]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: legacy, project: retail, group: prod}
spec: {app: catalog, port: 81}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: retail, group: prod}
spec:
  app: storefront
  ports:
  - {port: 80, protocol: HTTP}
  - {port: 9901, protocol: HTTP}
  expose: {}
  clients: [{name: default-account, app: db, serviceAccount: default}]
