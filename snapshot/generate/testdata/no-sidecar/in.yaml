apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.10]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {reviews: {labels: {app: reviews}, serviceAccount: "*"}, web: {labels: {app: web}, serviceAccount: "*"}}
  placements:
  - {apps: [reviews], clusters: [a]}
  - {apps: [web], clusters: [a, b]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  port: 9080
  protocol: HTTP
  targetPort: 8080
  mesh: no-proxy
  clients: [web]
