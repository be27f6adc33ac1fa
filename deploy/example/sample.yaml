# The intents for the sample app in the folder app, as in docs/tutorial/fleet.md.
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: sample}
spec:
  namespace: meshwright-sample
  apps:
    catalog: {labels: {app: catalog}}
    frontend: {labels: {app: frontend}}
  placements:
  - {apps: [catalog], clusters: [shop-1]}
  - {apps: [frontend], clusters: [shop-2]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, group: sample}
spec:
  port: 8080
  protocol: HTTP
  targetPort: 8080
  clients:
  - {name: frontend, allow: [GET /items]}
