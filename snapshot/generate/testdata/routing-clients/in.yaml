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
kind: Cluster
metadata: {name: b}
spec:
  network: net-b
  region: us
  zone: us-1
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps:
    reviews: {labels: {app: reviews}, serviceAccount: "*"}
    web: {labels: {app: web}, serviceAccount: "*"}
    job: {labels: {app: job}, serviceAccount: "*"}
  placements:
  - {apps: [reviews], clusters: [a]}
  - {apps: [web], clusters: [a, b]}
  - {apps: [job], clusters: [b]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  port: 9080
  protocol: HTTP
  clients:
  - {name: web, namespaces: [back, front]}
  - {name: job, namespaces: [front]}
  routes:
  - {name: beta, match: [{clients: [web], headers: {x-beta: {exact: "1"}}}], timeout: 1s}
  - {name: jobs, match: [{clients: [job]}], timeout: 60s}
