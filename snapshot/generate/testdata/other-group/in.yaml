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
  apps: {reviews: {labels: {app: reviews}, serviceAccount: "*"}}
  placements: [{apps: [reviews], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  port: 9080
  protocol: HTTP
  clients: [{name: agent, project: desk, group: helpdesk~v2~Blue_1.x, allow: ["* *"]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: helpdesk~v2~Blue_1.x, project: desk}
spec:
  apps: {agent: {labels: {app: agent}}}
  placements: [{apps: [agent], clusters: [b]}]
