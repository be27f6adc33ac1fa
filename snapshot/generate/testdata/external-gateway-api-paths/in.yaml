# The services of www share a Gateway of the Gateway API. One service of help has a rule that the API
# can't express, so both get Istio's objects.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: in, role: ingress, namespace: edge, addresses: [198.51.100.1]}], dns: {provider: external-dns}}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  gatewayApi: true
  apps: {web: {serviceAccount: "*"}}
  placements: [{apps: [web], clusters: [a]}]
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
metadata: {name: stores, project: shop, group: prod}
spec:
  app: web
  labels: {app: stores}
  port: 8080
  protocol: HTTP
  expose: {hosts: ["*.stores.example.com"]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: help, project: shop, group: prod}
spec: {app: web, labels: {app: help}, port: 8080, protocol: HTTP, expose: {hosts: [help.example.com]}}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: search, project: shop, group: prod}
spec:
  app: web
  labels: {app: search}
  port: 8080
  protocol: HTTP
  expose:
    hosts: [help.example.com]
    pathPrefix: /search
  routes: [{name: retry, retries: {attempts: 2}}]
