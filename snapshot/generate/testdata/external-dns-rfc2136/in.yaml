anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - name: istio-ingressgateway
      role: ingress
      namespace: istio-ingress
      addresses: ["203.0.113.10", "2001:db8::a"]
  dns: {provider: RFC2136, zone: example.com}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  gateways:
    - name: istio-ingressgateway
      role: ingress
      namespace: istio-ingress
      addresses: ["203.0.113.20"]
  dns: {provider: rfc2136}
  delivery: xds
---
anchor: /v2/cluster-providers/edge/clusters/c
spec:
  gateways:
    - name: istio-ingressgateway
      role: ingress
      namespace: istio-ingress
      addresses: [lb.cloud.example]
  dns: {provider: rfc2136, zone: example.com}
---
anchor: /v2/cluster-providers/edge/clusters/d
spec:
  gateways:
    - name: istio-ingressgateway
      role: ingress
      namespace: istio-ingress
      addresses: []
  dns: {provider: rfc2136, zone: example.com}
---
anchor: /v2/cluster-providers/edge/clusters/e
spec:
  gateways:
    - name: istio-ingressgateway
      role: ingress
      namespace: istio-ingress
      addresses: ["203.0.113.50"]
  dns: {provider: rfc2136, zone: example.org}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: web
      clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}, {clusterProvider: edge, cluster: c}, {clusterProvider: edge, cluster: d}, {clusterProvider: edge, cluster: e}]
    - app: shop
      clusters: [{clusterProvider: edge, cluster: c}]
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
anchor: /v2/projects/shop/groups/prod/services/shop
spec:
  app: shop
  labels: {app: shop}
  serviceName: shop
  port: 80
  protocol: HTTP
  externalSupport: true
  externalName: shop.example.com
