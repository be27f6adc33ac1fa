# A client with ingressGateway gets a policy and no route. It must not lift another service's limit on outside callers.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: in, role: ingress, namespace: edge, addresses: [198.51.100.1]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: no-gateway}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {web: {serviceAccount: "*"}}
  placements: [{apps: [web], clusters: [a, no-gateway]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: site, project: shop, group: prod}
spec:
  app: web
  labels: {app: site}
  port: 80
  targetPort: 8080
  protocol: HTTP
  clients: [{name: gateway, ingressGateway: true}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: plain, project: shop, group: prod}
spec:
  app: web
  labels: {app: plain}
  port: 80
  targetPort: 8080
  protocol: HTTP
  mesh: no-proxy
  clients: [{name: gateway, ingressGateway: true}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: prod}
spec:
  app: web
  labels: {app: api}
  port: 8080
  protocol: HTTP
  expose: {hosts: [api.example.com]}
  outsideCallers: cidrs
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api-own, project: shop, group: prod}
spec:
  app: web
  labels: {app: api}
  port: 8080
  protocol: HTTP
  clients: [{name: gateway, ingressGateway: true}]
