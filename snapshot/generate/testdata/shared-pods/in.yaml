# Two services have the same pods. Clients of one may not call the ports of the other.
# The ports of the service with mutual TLS accept nothing else.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {catalog: {labels: {app: catalog}, serviceAccount: "*"}, web: {labels: {app: web}}}
  placements: [{apps: [catalog, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: shop, group: prod}
spec:
  port: 80
  targetPort: 8080
  protocol: HTTP
  clients: [{name: web, allow: [GET /items], deny: ["* /drafts/*"]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: watch~v1~prod, project: ops}
spec:
  namespace: shop
  apps: {metrics: {labels: {app: catalog}, serviceAccount: "*"}, scraper: {labels: {app: scraper}}}
  placements: [{apps: [metrics, scraper], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: metrics, project: ops, group: watch~v1~prod}
spec:
  serviceName: catalog-metrics
  port: 9090
  protocol: HTTP
  tlsMode: DISABLE
  clients: [{name: scraper, deny: [{ports: [8080]}]}]
