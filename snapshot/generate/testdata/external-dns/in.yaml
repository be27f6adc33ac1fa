anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - name: istio-ingressgateway
      role: ingress
      namespace: istio-ingress
      addresses: ["203.0.113.10", "203.0.113.11", "2001:db8::a"]
  dns: {provider: aws, zone: example.com}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  gateways:
    - name: istio-ingressgateway
      role: ingress
      namespace: istio-ingress
      addresses: [lb.cloud.example]
  dns: {provider: google, zone: example.com}
---
anchor: /v2/cluster-providers/edge/clusters/c
spec:
  gateways:
    - name: istio-ingressgateway
      role: ingress
      namespace: istio-ingress
      addresses: [203.0.113.30]
  dns: {provider: aws, zone: shop-3.example}
---
anchor: /v2/cluster-providers/edge/clusters/d
spec:
  gateways:
    - name: istio-ingressgateway
      role: ingress
      namespace: istio-ingress
      addresses: []
  dns: {provider: aws, zone: example.com}
---
anchor: /v2/cluster-providers/edge/clusters/e
spec:
  gateways:
    - name: istio-ingressgateway
      role: ingress
      namespace: istio-ingress
      addresses: [203.0.113.50]
  dns: {provider: coredns, zone: web.example.com}
---
anchor: /v2/cluster-providers/edge/clusters/f
spec:
  gateways:
    - name: istio-ingressgateway
      role: ingress
      namespace: istio-ingress
      addresses: [203.0.113.60]
  dns: {provider: aws, zone: example.com}
  delivery: xds
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: web
      clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}, {clusterProvider: edge, cluster: c}, {clusterProvider: edge, cluster: d}, {clusterProvider: edge, cluster: e}, {clusterProvider: edge, cluster: f}]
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
