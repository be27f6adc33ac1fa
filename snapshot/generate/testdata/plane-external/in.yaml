# ztunnel applies a ServiceEntry with an address to all namespaces, so plain external services avoid one.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {dataPlane: ambient}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  placements:
  - {apps: [web], clusters: [a]}
  - {apps: [moving], clusters: [a], dataPlane: mixed}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: ambient-http, project: shop, group: prod}
spec: {app: web, host: api.example.net, port: 80, protocol: HTTP}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: ambient-tcp, project: shop, group: prod}
spec: {app: web, host: db.example.net, port: 5432}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: endpoints, project: shop, group: prod}
spec: {app: web, host: fixed.example.net, port: 5432, endpoints: [db.example.net]}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: mixed-tcp, project: shop, group: prod}
spec: {app: moving, host: mail.example.net, port: 25}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: shared-ambient, project: shop, group: prod}
spec: {app: web, host: shared.example.net, port: 80, protocol: HTTP}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: shared-mixed, project: shop, group: prod}
spec: {app: moving, host: shared.example.net, port: 443}
