# Two groups each have a service shop/reviews, on different clusters. Where one runs,
# calls to shop/reviews must reach it, even if they come from a client of the other.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec: {gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: one, project: shop}
spec:
  apps: {reviews: {labels: {app: reviews}, serviceAccount: "*"}}
  placements: [{apps: [reviews], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: one}
spec: {port: 9080, protocol: HTTP, globalName: reviews-one.mesh.internal}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: two, project: shop}
spec:
  apps: {reviews: {labels: {app: reviews}, serviceAccount: "*"}, web: {labels: {app: web}, serviceAccount: "*"}}
  placements:
  - {apps: [reviews], clusters: [b]}
  - {apps: [web], clusters: [a]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: two}
spec:
  port: 9080
  protocol: HTTP
  globalName: reviews-two.mesh.internal
  clients: [web]
