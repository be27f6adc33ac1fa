apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: eastwestgateway, role: eastwest}]}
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
kind: Cluster
metadata: {name: c}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: d}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {reviews: {labels: {app: reviews}, serviceAccount: "*"}, web: {labels: {app: web}, serviceAccount: "*"}}
  placements:
  - {apps: [reviews], clusters: [a, b, d]}
  - {apps: [web], clusters: [c]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  port: 9080
  protocol: HTTP
  clients: [web]
