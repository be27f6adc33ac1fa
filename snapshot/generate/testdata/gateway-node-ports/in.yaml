anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10], ports: {tls: 32001}}
    - {name: istio-ingressgateway, role: ingress, addresses: [192.0.2.10], ports: {http: 30080, https: 32443}}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  istio: {version: 1.30.0}
  gateways:
    - {name: istio-ingressgateway, role: ingress, addresses: [192.0.2.20], ports: {http: 30080, https: 32443}}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  gatewayApi: true
  placements:
    - app: stock
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: web
      clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}]
---
anchor: /v2/projects/shop/groups/prod/services/web
spec:
  app: web
  labels: {app: web}
  serviceName: web
  port: 80
  protocol: HTTP
  ports:
    - {name: tls, port: 8443, protocol: TLS}
  externalSupport: true
  externalName: web.example.com
---
anchor: /v2/projects/shop/groups/prod/services/web/clients/web
spec:
  app: web
  labels: {app: web}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/stock
spec: {app: stock, labels: {app: stock}, serviceName: stock, port: 80, protocol: HTTP}
---
anchor: /v2/projects/shop/groups/prod/services/stock/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
