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
  apps: {reviews: {labels: {app: reviews}, serviceAccount: "*"}, web: {labels: {app: web}, serviceAccount: "*"}}
  placements:
  - {apps: [reviews], clusters: [a]}
  - {apps: [web], clusters: [b]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  ports:
  - {port: 9080, protocol: HTTP}
  - {port: 9090, protocol: GRPC}
  - {port: 5432, protocol: TCP}
  - {port: 8443, protocol: TLS}
  clients: [web]
  routes:
  - name: canary
    split: [{weight: 90, version: {labels: {version: v1}}}, {weight: 10, version: {labels: {version: v2}}}]
  - {name: read, match: [{methods: [GET]}], timeout: 1s}
