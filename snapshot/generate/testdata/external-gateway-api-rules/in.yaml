anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - name: istio-ingressgateway
      role: ingress
      namespace: istio-ingress
      addresses: [203.0.113.10]
  istio: {version: 1.30.2}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  gateways:
    - name: istio-ingressgateway
      role: ingress
      namespace: istio-ingress
      addresses: [203.0.113.10]
  delivery: xds
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  gatewayApi: true
  placements:
    - app: web
      clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}]
    - app: copy
      clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}]
---
anchor: /v2/projects/shop/groups/prod/services/web
spec:
  app: web
  labels: {app: web}
  serviceName: web
  port: 80
  protocol: HTTP
  externalSupport: true
  externalName: web.example.com
---
anchor: /v2/projects/shop/groups/prod/services/copy
spec:
  app: copy
  authorization: open
  labels: {app: copy}
  serviceName: copy
  port: 8080
  protocol: HTTP
---
anchor: /v2/projects/shop/groups/prod/services/web/clients/cart
spec: {app: cart, labels: {app: cart}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/web/routes/for-cart
spec:
  priority: 90
  match: [{clients: [cart]}]
  retries: {attempts: 2, "on": 5xx}
---
anchor: /v2/projects/shop/groups/prod/services/web/routes/moved
spec:
  priority: 80
  match: [{path: {exact: /old}}, {path: {exact: /older}}]
  redirect: {uri: /new, status: 302}
---
anchor: /v2/projects/shop/groups/prod/services/web/routes/login
spec:
  priority: 70
  match: [{path: {exact: /login}, methods: [POST, PUT]}]
  redirect: {scheme: https, authority: accounts.example.com}
---
anchor: /v2/projects/shop/groups/prod/services/web/routes/health
spec:
  priority: 60
  match: [{path: {exact: /health}}]
  rewrite: {uri: /internal/health, authority: health.example.com}
  timeout: 1.5s
---
anchor: /v2/projects/shop/groups/prod/services/web/routes/writes
spec:
  priority: 50
  match: [{methods: [POST]}]
  mirror: {service: copy, percent: 10}
  timeout: 2m30s
---
anchor: /v2/projects/shop/groups/prod/services/web/routes/beta
spec:
  priority: 40
  match: [{headers: {x-stage: {exact: beta}, x-user: {regex: "[0-9]+"}}}, {path: {prefix: /}, queryParams: {stage: {exact: beta}}}]
  headers:
    request: {set: {x-beta: "yes"}, remove: [x-debug]}
    response: {add: {x-served-by: beta}}
