apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  gateways:
  - {name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [203.0.113.10, "2001:db8::a"]}
  dns: {provider: RFC2136, zone: example.com}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec:
  gateways: [{name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [203.0.113.20]}]
  dns: {provider: rfc2136}
  delivery: xds
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: c}
spec:
  gateways: [{name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [lb.cloud.example]}]
  dns: {provider: rfc2136, zone: example.com}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: d}
spec:
  gateways: [{name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: []}]
  dns: {provider: rfc2136, zone: example.com}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: e}
spec:
  gateways: [{name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [203.0.113.50]}]
  dns: {provider: rfc2136, zone: example.org}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {web: {labels: {app: web}, serviceAccount: "*"}, shop: {labels: {app: shop}, serviceAccount: "*"}}
  placements:
  - {apps: [web], clusters: [a, b, c, d, e]}
  - {apps: [shop], clusters: [c]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: prod}
spec: {port: 80, protocol: HTTP, expose: {hosts: [web.example.com]}}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: shop, project: shop, group: prod}
spec: {port: 80, protocol: HTTP, expose: {hosts: [shop.example.com]}}
