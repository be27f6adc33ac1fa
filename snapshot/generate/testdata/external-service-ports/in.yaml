apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  placements: [{apps: [cart], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: a, project: shop, group: prod}
spec: {app: cart, host: api.example.com, port: 80, protocol: HTTP}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: b, project: shop, group: prod}
spec: {app: cart, host: api.example.com, port: 443, protocol: TLS}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: c, project: shop, group: prod}
spec: {app: cart, host: api.example.com, port: 8443, protocol: HTTP, tls: {}}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: d, project: shop, group: prod}
spec:
  app: cart
  labels: {app: cart}
  host: api.example.com
  port: 9443
  protocol: HTTP
  tls: {mode: MUTUAL, credentialName: api-client}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: more, project: shop}
spec:
  placements: [{apps: [cart], clusters: [b]}]
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: a, project: shop, group: more}
spec: {app: cart, host: api.example.com, port: 80, protocol: HTTP}
