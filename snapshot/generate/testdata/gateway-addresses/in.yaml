apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {network: net-a, gateways: [{name: eastwest, role: eastwest, addresses: [gw.a.example.com]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec: {network: net-b, gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.21, 192.0.2.20]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: c}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {reviews: {labels: {app: reviews}, serviceAccount: "*"}, web: {labels: {app: web}, serviceAccount: "*"}}
  placements:
  - {apps: [reviews], clusters: [a, b]}
  - {apps: [web], clusters: [b, c]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  port: 9080
  protocol: HTTP
  scope: fleet
  clients: [web]
