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
  authorization: clients
  management: {tlsType: NONE}
  externalSupport: true
  externalName: web.example.com
---
anchor: /v2/projects/shop/groups/prod/services/web/clients/cart
spec: {app: cart, labels: {app: cart}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/web/clients/cart
deleted: true
