# The office calls each printer by a name of its own, and tills call only theirs.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: center}
spec: {network: center, trustDomain: center.example}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: shop-1}
spec:
  network: shop-1
  trustDomain: shop-1.example
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.2]}]
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: shop-2}
spec:
  network: shop-2
  trustDomain: shop-2.example
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.3]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: retail}
spec:
  namespace: shop
  sidecarScope: true
  apps: {printer: {labels: {app: printer}}, till: {labels: {app: till}}, office: {labels: {app: office}}}
  placements:
  - {apps: [printer, till], clusters: [shop-1, shop-2]}
  - {apps: [office], clusters: [center]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: printer, project: retail, group: prod}
spec:
  port: 8080
  targetPort: 8080
  protocol: HTTP
  perClusterNames: true
  clients: [till, office]
