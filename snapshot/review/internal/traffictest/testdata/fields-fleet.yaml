# The fleet that fields-changes.yaml changes.
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: dc, labels: {site: dc}}
spec:
  delivery: bundle
  network: dc
  region: north
  zone: north-1
  trustDomain: dc.example
  meshCA: cluster
  ipFamilies: []
  reportFailedCalls: false
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}
  - {name: istio-ingressgateway, role: ingress, serviceAccount: ingress, addresses: [192.0.2.20]}
  - {name: istio-egressgateway, role: egress}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: edge, labels: {site: edge}}
spec:
  delivery: bundle
  network: edge
  region: south
  zone: south-1
  trustDomain: edge.example
  meshCA: cluster
  ipFamilies: []
  reportFailedCalls: false
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [198.51.100.10]}
  - {name: istio-ingressgateway, role: ingress, serviceAccount: ingress, addresses: [198.51.100.20]}
  - {name: istio-egressgateway, role: egress}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  namespace: shop
  apps:
    catalog: {labels: {app: catalog}}
    prices: {labels: {app: prices}}
    db: {labels: {app: db}}
    site: {labels: {app: site}}
    frontend: {labels: {app: frontend}}
    admin: {labels: {app: admin}}
  placements:
  - {apps: [catalog, db, site, admin], selector: {site: dc}}
  - {apps: [frontend], clusters: [edge]}
  - {apps: [prices], clusters: [dc, edge]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: ops, project: shop}
spec:
  namespace: ops
  placements: [{apps: [frontend], clusters: [edge]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: retail, project: bank}
spec:
  namespace: bank
  placements: [{apps: [frontend], clusters: [edge]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: shop, group: prod}
spec:
  port: 8080
  targetPort: 8080
  protocol: HTTP
  clients: [{name: frontend, allow: [GET /items/*]}, {name: admin}]
  routes: [{name: all, timeout: 20s}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: prices, project: shop, group: prod}
spec:
  port: 8080
  targetPort: 8080
  protocol: HTTP
  scope: fleet
  clients: [{name: frontend}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db, project: shop, group: prod}
spec:
  port: 5432
  targetPort: 5432
  protocol: TCP
  clients: [{name: catalog}, {name: frontend}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: site, project: shop, group: prod}
spec:
  port: 8080
  targetPort: 8080
  protocol: HTTP
  expose: {hosts: [shop.example.com]}
  clients: [{name: admin}]
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: pay, project: shop, group: prod}
spec:
  app: frontend
  host: pay.example.com
  port: 80
  protocol: HTTP
