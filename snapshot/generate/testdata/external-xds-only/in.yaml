anchor: /v2/cluster-providers/edge/clusters/a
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
      clusters: [{clusterProvider: edge, cluster: a}]
---
anchor: /v2/projects/shop/groups/prod/services/web
spec:
  app: web
  labels: {app: web}
  serviceName: web
  port: 80
  protocol: HTTP
  ports:
    - {port: 8443, protocol: TLS}
  externalSupport: true
  externalName: web.example.com
