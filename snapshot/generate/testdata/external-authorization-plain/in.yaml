apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [203.0.113.10]}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {web: {labels: {app: web}, serviceAccount: "*"}}
  placements: [{apps: [web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: prod}
spec: {port: 80, protocol: HTTP, tlsMode: DISABLE, expose: {hosts: [web.example.com]}}
