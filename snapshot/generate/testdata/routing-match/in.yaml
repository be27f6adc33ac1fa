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
  port: 9080
  protocol: HTTP
  clients: [web]
  routes:
  - name: everything
    match:
    - path: {prefix: /api/}
      headers: {x-user: {exact: jane}, x-agent: {regex: bot.*}}
      queryParams: {debug: {prefix: "y"}}
      methods: [get, POST]
    - {path: {exact: /health}, methods: [HEAD]}
    - {path: {regex: "/v[0-9]+/.*"}}
    timeout: 2s
  - {name: exact, match: [{path: {exact: /api/x}}], timeout: 3s}
  - {name: first, priority: 10, match: [{headers: {x-user: {exact: joe}}}], timeout: 4s}
  - {name: last, timeout: 5s}
