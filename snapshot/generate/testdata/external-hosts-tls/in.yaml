# Every host has the certificate, the redirect, the route by server name, and the address filter.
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
  apps: {api: {labels: {app: api}}, web: {labels: {app: web}}, vault: {labels: {app: vault}}}
  placements: [{apps: [api, web, vault], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: prod}
spec:
  port: 80
  protocol: HTTP
  expose: {hosts: [www.example.com], pathPrefix: /api, tls: {credentialName: www}, httpsRedirect: true}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: prod}
spec:
  port: 80
  protocol: HTTP
  expose: {hosts: [example.com, www.example.com], tls: {credentialName: www}, httpsRedirect: true}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: vault, project: shop, group: prod}
spec:
  port: 8443
  protocol: TLS
  expose: {hosts: [vault.example.com, safe.example.com]}
  clients: [{name: partner, cidrs: [198.51.100.0/24]}]
