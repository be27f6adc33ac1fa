apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  network: net-a
  region: eu
  zone: eu-1
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}]
---
# Istio 1.31 is the first release with http2KeepAlive.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec:
  istio: {version: 1.31.0}
  network: net-b
  region: us
  zone: us-1
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {reviews: {labels: {app: reviews}, serviceAccount: "*"}, web: {labels: {app: web}}}
  placements:
  - {apps: [reviews], clusters: [a]}
  - {apps: [web], clusters: [a, b]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  ports:
  - {port: 80, protocol: HTTP}
  - {name: grpc, port: 9090, protocol: GRPC}
  - {name: tcp-data, port: 9000, protocol: TCP, targetPort: 19000}
  clients: [{name: web, allow: [GET /reviews/*, {ports: [9000]}], deny: ["* /admin/*"]}]
