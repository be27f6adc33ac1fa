# Services divide a host by path, and plain HTTP is redirected. The cart runs on another cluster.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  gateways: [{name: in, role: ingress, namespace: edge, addresses: [198.51.100.1], ports: {https: 8443}}]
  dns: {provider: external-dns}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec: {gateways: [{name: in, role: ingress, namespace: edge, addresses: [198.51.100.2]}], dns: {provider: external-dns}}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {web: {serviceAccount: "*"}, cart: {labels: {app: cart}, serviceAccount: "*"}}
  placements:
  - {apps: [web], clusters: [a]}
  - {apps: [cart], clusters: [b]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: prod}
spec:
  app: web
  labels: {app: api}
  port: 8080
  protocol: HTTP
  expose:
    hosts: [www.example.com]
    tls: {credentialName: star}
    pathPrefix: /api
    httpsRedirect: true
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: pages, project: shop, group: prod}
spec:
  app: web
  labels: {app: pages}
  port: 8080
  protocol: HTTP
  expose:
    hosts: [www.example.com]
    tls: {credentialName: star}
    httpsRedirect: true
  routes: [{name: beta, match: [{headers: {x-beta: {exact: "yes"}}}], headers: {request: {set: {x-tier: beta}}}}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: cart, project: shop, group: prod}
spec:
  port: 8080
  protocol: HTTP
  expose:
    hosts: [www.example.com]
    tls: {credentialName: star}
    pathPrefix: /api/cart
    httpsRedirect: true
