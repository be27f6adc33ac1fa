apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  network: net-a
  region: eu
  zone: eu-a
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  namespace: istio-system
  sidecarScope: true
  apps: {web: {labels: {app: web}}, catalog: {labels: {app: catalog}, serviceAccount: "*"}}
  placements: [{apps: [web, catalog], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: shop, group: prod}
spec:
  port: 80
  protocol: HTTP
  clients: [web]
