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
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps:
    reviews: {labels: {app: reviews}, serviceAccount: "*"}
    everywhere: {labels: {app: everywhere}}
    http-port: {labels: {app: http-port}}
    both-ports: {labels: {app: both-ports}}
    tcp-port: {labels: {app: tcp-port}}
  placements: [{apps: [reviews, everywhere, http-port, both-ports, tcp-port], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  ports:
  - {port: 80, protocol: HTTP, targetPort: 8080}
  - {name: tcp-data, port: 9000, protocol: TCP, targetPort: 19000}
  - {name: tls-raw, port: 9443, protocol: TLS}
  jwt: [{issuer: "https://login.example", jwksUri: "https://login.example/keys"}]
  clients:
  - {name: everywhere, allow: [{name: a, users: [{issuer: "https://login.example", subjects: [alice]}]}]}
  - {name: http-port, allow: [{ports: [80], users: [{issuer: "https://login.example", subjects: [alice]}]}]}
  - name: both-ports
    allow: [{name: a, ports: [80, 9000], users: [{issuer: "https://login.example", subjects: [alice]}]}]
  - {name: tcp-port, allow: [{name: a, ports: [9000], users: [{issuer: "https://login.example", subjects: [alice]}]}]}
