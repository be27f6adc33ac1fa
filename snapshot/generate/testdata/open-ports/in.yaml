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
metadata: {name: closed, project: shop, group: prod}
spec:
  app: orders
  labels: {app: closed}
  port: 80
  protocol: HTTP
  targetPort: 8080
  openPorts: [9090, 9091]
  clients: [web]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: admin, project: shop, group: prod}
spec: {app: orders, labels: {app: closed}, port: 80, protocol: HTTP, targetPort: 9091, authorization: open}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: unrestricted, project: shop, group: prod}
spec: {app: orders, labels: {app: unrestricted}, port: 80, protocol: HTTP, openPorts: [9090], authorization: open}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: plain, project: shop, group: prod}
spec:
  app: orders
  labels: {app: plain}
  port: 80
  protocol: HTTP
  mesh: none
  openPorts: [9090]
  clients: [web]
