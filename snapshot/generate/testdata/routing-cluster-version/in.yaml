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
kind: Cluster
metadata: {name: c}
spec:
  network: net-c
  region: ap
  zone: ap-1
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.30]}]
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
  port: 9080
  targetPort: 9080
  protocol: HTTP
  clients: [{name: web, namespaces: [front]}]
  routes:
  - name: shift
    split:
    - {weight: 50, cluster: a}
    - {weight: 30, cluster: b, version: {labels: {version: v2}}}
    - {weight: 20, cluster: c}
