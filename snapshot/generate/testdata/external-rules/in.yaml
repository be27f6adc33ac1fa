apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [203.0.113.10]}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  gatewayApi: true
  apps: {web: {labels: {app: web}, serviceAccount: "*"}}
  placements: [{apps: [web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: prod}
spec:
  port: 80
  protocol: HTTP
  expose: {hosts: [web.example.com]}
  clients: [{name: cart, labels: {app: cart}}]
  routes:
  - {name: for-cart, priority: 20, match: [{clients: [cart]}], timeout: 1s}
  - {name: old, priority: 10, match: [{path: {prefix: /old}}], redirect: {path: /new, status: 301}}
  - name: canary
    split: [{weight: 90, version: {labels: {version: v1}}}, {weight: 10, version: {labels: {version: v2}}}]
    retries: {attempts: 2, retryOn: 5xx}
