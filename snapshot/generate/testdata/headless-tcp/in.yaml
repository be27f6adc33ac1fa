apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {region: eu, zone: eu-1, gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.10]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec: {region: us, zone: us-1, gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.20]}]}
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
  - {apps: [web], clusters: [a, c]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  ports:
  - {port: 9080, protocol: TCP, targetPort: 8080}
  - {name: peer, port: 7000, protocol: TCP}
  headless: true
  trafficPolicy: {locality: {mode: weighted, weights: {edge/a: 20, edge/b: 80}}}
  clients: [web]
