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
  port: 9090
  protocol: GRPC
  ports:
    - {port: 8080, protocol: HTTP}
    - {port: 3306, protocol: MYSQL}
    - {port: 8443, protocol: TLS}
    - {port: 27017, protocol: MONGO}
  externalSupport: true
  externalName: web.example.com
