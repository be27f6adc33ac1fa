# Two apps call one host and port, with and without a client certificate. Two databases share a port.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  placements: [{apps: [pay, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: maps-pay, project: shop, group: prod}
spec: {app: pay, host: maps.example.com, port: 443, protocol: TLS}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: maps-web, project: shop, group: prod}
spec: {app: web, host: maps.example.com, port: 443, protocol: TLS}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: bank-guest, project: shop, group: prod}
spec: {app: web, host: bank.example.com, port: 80, protocol: HTTP, tls: {}}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: bank-pay, project: shop, group: prod}
spec:
  app: pay
  labels: {app: pay}
  host: bank.example.com
  port: 80
  protocol: HTTP
  tls: {mode: MUTUAL, credentialName: pay}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: db1, project: shop, group: prod}
spec: {app: pay, host: db1.example.com, port: 5432}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: db2, project: shop, group: prod}
spec: {app: pay, host: db2.example.com, port: 5432}
