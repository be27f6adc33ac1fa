apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  trustDomain: a.example.com
  clusterDomain: a.local
  istio: {revision: canary}
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}]
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec:
  trustDomain: b.example.com
  clusterDomain: b.local
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}]
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: c}
spec: {trustDomain: c.example.com, clusterDomain: c.local, istio: {revision: stable}}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {reviews: {labels: {app: reviews}}, web: {labels: {app: web}}}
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
  clients: [{name: web, allow: ["* *"]}]
