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
kind: Cluster
metadata: {name: b}
spec:
  network: net-b
  region: eu
  zone: eu-b
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}]
  istio: {rootNamespace: istio-config}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  sidecarScope: true
  apps:
    web: {labels: {app: web}}
    catalog: {labels: {app: catalog}, serviceAccount: "*"}
    reviews: {labels: {app: reviews}, serviceAccount: "*"}
  placements:
  - {apps: [web], clusters: [a, b]}
  - {apps: [catalog, reviews], clusters: [a]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: depot, project: shop}
spec:
  namespace: depot
  apps: {stock: {labels: {app: stock}, serviceAccount: "*"}, ledger: {labels: {app: ledger}, serviceAccount: "*"}}
  placements: [{apps: [stock, ledger], clusters: [b]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: shop, group: prod}
spec:
  port: 80
  protocol: HTTP
  clients: [web]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec: {port: 80, protocol: HTTP}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: stock, project: shop, group: depot}
spec:
  port: 80
  protocol: HTTP
  clients: [{name: web, group: prod}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: ledger, project: shop, group: depot}
spec:
  port: 5432
  clients: [{name: web, group: prod}]
