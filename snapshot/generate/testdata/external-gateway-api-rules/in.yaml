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
  apps: {web: {labels: {app: web}, serviceAccount: "*"}, copy: {labels: {app: copy}}}
  placements: [{apps: [web, copy], clusters: [a, b]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: copy, project: shop, group: prod}
spec: {authorization: open, port: 8080, protocol: HTTP}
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
  - {name: for-cart, priority: 90, match: [{clients: [cart]}], retries: {attempts: 2, retryOn: 5xx}}
  - name: moved
    priority: 80
    match: [{path: {exact: /old}}, {path: {exact: /older}}]
    redirect: {path: /new, status: 302}
  - name: login
    priority: 70
    match: [{path: {exact: /login}, methods: [POST, PUT]}]
    redirect: {scheme: https, authority: accounts.example.com}
  - name: health
    priority: 60
    match: [{path: {exact: /health}}]
    rewrite: {path: /internal/health, authority: health.example.com}
    timeout: 1.5s
  - {name: writes, priority: 50, match: [{methods: [POST]}], mirror: {service: copy, percent: 10}, timeout: 2m30s}
  - name: beta
    priority: 40
    match:
    - {headers: {x-stage: {exact: beta}, x-user: {regex: "[0-9]+"}}}
    - {path: {prefix: /}, queryParams: {stage: {exact: beta}}}
    headers: {request: {set: {x-beta: "yes"}, remove: [x-debug]}, response: {add: {x-served-by: beta}}}
