apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  gateways:
  - name: istio-ingressgateway
    role: ingress
    namespace: istio-ingress
    addresses: [203.0.113.10, 203.0.113.11, "2001:db8::a"]
  dns: {provider: aws, zone: example.com}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec:
  gateways: [{name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [lb.cloud.example]}]
  dns: {provider: google, zone: example.com}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: c}
spec:
  gateways: [{name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [203.0.113.30]}]
  dns: {provider: aws, zone: shop-3.example}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: d}
spec:
  gateways: [{name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: []}]
  dns: {provider: aws, zone: example.com}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: e}
spec:
  gateways: [{name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [203.0.113.50]}]
  dns: {provider: coredns, zone: web.example.com}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: f}
spec:
  gateways: [{name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [203.0.113.60]}]
  dns: {provider: aws, zone: example.com}
  delivery: xds
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {web: {labels: {app: web}, serviceAccount: "*"}}
  placements: [{apps: [web], clusters: [a, b, c, d, e, f]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: prod}
spec: {port: 80, protocol: HTTP, expose: {hosts: [web.example.com]}}
