# The Services may map the ports that have no targetPort.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {network: net-a, gateways: [{name: istio-ingressgateway, role: ingress, addresses: [203.0.113.10]}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {orders: {serviceAccount: "*"}, web: {labels: {app: web}}}
  placements: [{apps: [orders, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: single, project: shop, group: prod}
spec:
  app: orders
  labels: {app: single}
  port: 80
  protocol: HTTP
  expose: {hosts: [single.example.com]}
  clients: [{name: web, deny: [{methods: [DELETE], ports: [80]}]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: several, project: shop, group: prod}
spec:
  app: orders
  labels: {app: several}
  ports:
  - {port: 80, protocol: HTTP}
  - {port: 81, protocol: HTTP, targetPort: 8081}
  - {port: 82, protocol: TCP}
  clients:
  - name: web
    deny: [{name: no-delete, methods: [DELETE], ports: [80]}, {name: no-admin, paths: [/admin]}]
    allow: [{name: feed, ports: [82]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: plain, project: shop, group: prod}
spec:
  app: orders
  labels: {app: plain}
  port: 80
  protocol: HTTP
  mesh: no-proxy
  clients: [web]
