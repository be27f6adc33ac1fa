# The pods on b, which has no ingress gateway, admit no gateway. So the ingress of a keeps to its own pods.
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
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}]
  trustDomain: b.example
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {cart: {labels: {app: cart}}}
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
  targetPort: 8080
  expose: {hosts: [cart.example.com]}
  jwt: [{issuer: "https://id.example.com", jwksUri: "https://id.example.com/keys"}]
