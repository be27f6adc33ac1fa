# Hosts that share their paths with different services need different routes. Several hosts rule out the Gateway API.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  gateways: [{name: ingress, role: ingress, namespace: istio-ingress, addresses: [203.0.113.10]}]
  dns: {provider: aws, zone: example.com}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  gatewayApi: true
  apps: {api: {labels: {app: api}}, web: {labels: {app: web}}}
  placements: [{apps: [api, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: prod}
spec:
  port: 80
  protocol: HTTP
  expose: {hosts: [www.example.com, api.example.com], pathPrefix: /api}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: prod}
spec:
  port: 80
  protocol: HTTP
  expose: {hosts: [example.com, www.example.com, shop.example.com, shop.example.net]}
