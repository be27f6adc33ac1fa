apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  gateways: [{name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [203.0.113.10]}]
  istio: {version: 1.30.2}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec:
  gateways: [{name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [203.0.113.10]}]
  delivery: xds
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  gatewayApi: true
  apps: {web: {labels: {app: web}, serviceAccount: "*"}}
  placements: [{apps: [web], clusters: [a, b]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: prod}
spec:
  port: 9090
  protocol: GRPC
  expose: {hosts: [web.example.com]}
  routes:
  - name: checkout
    priority: 20
    match: [{path: {exact: /shop.v1.Cart/Checkout}}]
    headers: {request: {set: {x-checked: "yes"}}}
  - name: beta
    priority: 10
    match: [{headers: {x-stage: {exact: beta}}}]
    headers: {response: {add: {x-served-by: beta}}}
