# Two apps call one port in plain text, and only the second says so. There is no DestinationRule.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  placements: [{apps: [job, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: job, project: shop, group: prod}
spec: {app: job, host: rates.example.com, port: 80, protocol: HTTP}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: web, project: shop, group: prod}
spec: {app: web, host: rates.example.com, port: 80, protocol: HTTP, tls: {mode: NONE}}
