apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  network: net-a
  region: eu
  zone: eu-1
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}
  - {name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [203.0.113.10]}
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
  apps:
    cart: {labels: {app: cart}, serviceAccount: "*"}
    front: {labels: {app: front}, serviceAccount: "*"}
    batch: {labels: {app: batch}, serviceAccount: "*"}
    job: {labels: {app: job}, serviceAccount: "*"}
  placements:
  - {apps: [cart], clusters: [a]}
  - {apps: [front, batch], clusters: [b]}
  - {apps: [job], clusters: [a]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: prod}
spec:
  app: cart
  serviceName: cart
  port: 80
  protocol: HTTP
  targetPort: 8080
  trafficPolicy: {loadBalancing: {type: LEAST_REQUEST}}
  clients: [front]
  routes:
  - name: canary
    match: [{path: {prefix: /new}, clients: [front]}]
    split: [{weight: 100, version: {labels: {version: v2}}}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db, project: shop, group: prod}
spec:
  app: cart
  serviceName: cart
  ports:
  - {port: 5432, protocol: TCP}
  - {port: 80, protocol: HTTP, targetPort: 8080}
  trafficPolicy: {circuitBreaking: {maxConnections: 9}}
  jwt: [{issuer: staff, jwksUri: "https://staff.example/keys"}]
  clients:
  - batch
  - {name: front, app: job}
  routes: [{name: slow, timeout: 7s}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: metrics, project: shop, group: prod}
spec: {app: cart, serviceName: cart, port: 9090, protocol: HTTP, authorization: open, tlsMode: DISABLE}
