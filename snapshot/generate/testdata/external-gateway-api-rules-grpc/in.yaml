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
---
anchor: /v2/projects/shop/groups/prod/services/web
spec:
  app: web
  labels: {app: web}
  serviceName: web
  port: 9090
  protocol: GRPC
  externalSupport: true
  externalName: web.example.com
---
anchor: /v2/projects/shop/groups/prod/services/web/routes/checkout
spec:
  priority: 20
  match: [{path: {exact: /shop.v1.Cart/Checkout}}]
  headers: {request: {set: {x-checked: "yes"}}}
---
anchor: /v2/projects/shop/groups/prod/services/web/routes/beta
spec:
  priority: 10
  match: [{headers: {x-stage: {exact: beta}}}]
  headers: {response: {add: {x-served-by: beta}}}
