apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {reviews: {labels: {app: reviews}, serviceAccount: "*"}, web: {labels: {app: web}, serviceAccount: "*"}}
  placements: [{apps: [reviews, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  ports:
  - {port: 9080, protocol: HTTP}
  - {name: grpc, port: 9090, protocol: GRPC}
  - {name: tcp, port: 5432, protocol: TCP}
  - {name: tls, port: 8443, protocol: TLS}
  tlsMode: SIMPLE
  trafficPolicy: {circuitBreaking: {maxConnections: 5}}
  clients: [web]
