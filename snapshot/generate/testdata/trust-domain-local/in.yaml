apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  network: net-a
  region: eu
  zone: eu-1
  trustDomain: shops.example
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
kind: Cluster
metadata: {name: c}
spec:
  network: net-c
  region: ap
  zone: ap-1
  trustDomain: depots.example
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.30]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps:
    reviews: {labels: {app: reviews}, serviceAccount: "*"}
    abroad: {labels: {app: abroad}}
    everywhere: {labels: {app: everywhere}}
  placements:
  - {apps: [reviews], clusters: [a]}
  - {apps: [abroad], clusters: [b]}
  - {apps: [everywhere], clusters: [a, b, c]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  port: 80
  protocol: HTTP
  clients:
  - {name: abroad, allow: [GET *], deny: ["* /admin/*"]}
  - {name: everywhere, allow: [GET *]}
