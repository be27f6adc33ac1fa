apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  network: net-a
  region: eu
  zone: eu-1
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {db: {labels: {app: db}, serviceAccount: "*"}, web: {labels: {app: web}, serviceAccount: "*"}}
  placements: [{apps: [db, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db, project: shop, group: prod}
spec:
  port: 5432
  protocol: MYSQL
  trafficPolicy: {loadBalancing: {type: LEAST_REQUEST, warmup: 30s}, circuitBreaking: {http2MaxRequests: 4}}
  clients: [web]
