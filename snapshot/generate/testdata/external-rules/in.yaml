anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - name: istio-ingressgateway
      role: ingress
      namespace: istio-ingress
      addresses: [203.0.113.10]
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  gatewayApi: true
  placements:
    - app: web
      clusters: [{clusterProvider: edge, cluster: a}]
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
anchor: /v2/projects/shop/groups/prod/services/web/clients/cart
spec: {app: cart, labels: {app: cart}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/web/routes/for-cart
spec:
  priority: 20
  match: [{clients: [cart]}]
  timeout: 1s
---
anchor: /v2/projects/shop/groups/prod/services/web/routes/old
spec:
  priority: 10
  match: [{path: {prefix: /old}}]
  redirect: {uri: /new, status: 301}
---
anchor: /v2/projects/shop/groups/prod/services/web/routes/canary
spec:
  split:
    - {weight: 90, version: {labels: {version: v1}}}
    - {weight: 10, version: {labels: {version: v2}}}
  retries: {attempts: 2, "on": 5xx}
