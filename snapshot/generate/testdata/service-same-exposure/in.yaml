apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  network: net-a
  region: eu
  zone: eu-1
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}
  - {name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [203.0.113.10]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec:
  network: net-b
  region: us
  zone: us-1
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps:
    cart: {labels: {app: cart}, serviceAccount: "*"}
    front: {labels: {app: front}, serviceAccount: "*"}
    back: {labels: {app: back}, serviceAccount: "*"}
  placements: [{apps: [cart, front, back], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: one, project: shop, group: prod}
spec:
  app: cart
  serviceName: cart
  port: 80
  protocol: HTTP
  expose: {}
  clients: [front]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: two, project: shop, group: prod}
spec:
  app: cart
  serviceName: cart
  ports:
  - {port: 80, protocol: HTTP}
  - {port: 5432, protocol: TCP}
  expose: {}
  clients: [back]
