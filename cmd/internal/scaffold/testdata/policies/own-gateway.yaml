apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    api:
      labels: {app: api}
      serviceAccount: api
    door:
      labels: {istio: door}
      serviceAccount: door
    web:
      labels: {app: web}
      serviceAccount: web
  namespace: shop
  placements:
  - apps: [api, door, web]
    clusters: [a]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  targetPort: 80
  clients: [door]
