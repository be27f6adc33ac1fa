# The ingress gateway of a fails over to b, whose pods admit it by its own trust domain, and the reverse.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  network: net-a
  region: eu
  zone: eu-1
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}
  - {name: ingressgateway, role: ingress, addresses: [203.0.113.10]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec:
  network: net-b
  region: eu
  zone: eu-2
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}
  - {name: ingressgateway, role: ingress, addresses: [203.0.113.20]}
  trustDomain: b.example
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {cart: {labels: {app: cart}}, web: {labels: {app: web}}}
  placements:
  - {apps: [cart], clusters: [a, b]}
  - {apps: [web], clusters: [a]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: cart, project: shop, group: prod}
spec:
  port: 80
  protocol: HTTP
  scope: fleet
  targetPort: 8080
  expose: {hosts: [cart.example.com]}
  clients: [web]
  routes:
  - name: canary
    split: [{weight: 90, version: {labels: {version: v1}}}, {weight: 10, version: {labels: {version: v2}}}]
