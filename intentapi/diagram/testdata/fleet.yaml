apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: shop-1}
spec:
  region: eu
  zone: z1
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}
  - {name: ingressgateway, role: ingress, addresses: [203.0.113.10]}
  - {name: istio-egressgateway, role: egress}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: shop-2}
spec:
  region: eu
  zone: z2
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}
  - {name: ingressgateway, role: ingress, addresses: [203.0.113.20]}
  - {name: istio-egressgateway, role: egress}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: shop-3}
spec:
  region: eu
  zone: z3
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.30]}
  - {name: ingressgateway, role: ingress, addresses: [203.0.113.30]}
  - {name: istio-egressgateway, role: egress}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps:
    frontend: {labels: {app: frontend}}
    catalog: {labels: {app: catalog}}
    cart: {labels: {app: cart}}
    orders: {labels: {app: orders}}
    payments: {labels: {app: payments}}
    database: {labels: {app: database}}
    reports: {labels: {app: reports}}
  placements:
  - {apps: [frontend], clusters: [shop-1, shop-2, shop-3]}
  - {apps: [catalog], clusters: [shop-1, shop-2]}
  - {apps: [cart, orders], clusters: [shop-2]}
  - {apps: [payments], clusters: [shop-3]}
  - {apps: [database], clusters: [shop-2]}
  - {apps: [reports], clusters: [shop-1]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: frontend, project: shop, group: prod}
spec: {port: 80, protocol: HTTP, expose: {hosts: [shop.example.com]}, authorization: open}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: shop, group: prod}
spec:
  port: 8080
  protocol: HTTP
  clients: [{name: frontend, allow: [GET /items/*]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: cart, project: shop, group: prod}
spec:
  port: 8080
  protocol: HTTP
  clients: [{name: frontend, allow: [{methods: [GET, POST], paths: [/cart/*]}]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: orders, project: shop, group: prod}
spec:
  port: 8080
  protocol: HTTP
  clients:
  - {name: cart, allow: [POST /orders]}
  - {name: frontend, allow: [GET /orders/*]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: payments, project: shop, group: prod}
spec:
  port: 9090
  protocol: GRPC
  clients: [{name: orders, allow: [POST /pay.v1.Payments/Charge]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: database, project: shop, group: prod}
spec:
  port: 5432
  clients: [orders, catalog, reports]
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: bank, project: shop, group: prod}
spec: {app: payments, host: api.bank.example, port: 443, protocol: TLS, egressGateway: true}
