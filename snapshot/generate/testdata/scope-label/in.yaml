# b is in the mall of a, and calls its stock. c is in another mall. d has no mall, so it keeps to itself.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a, labels: {mall: harbor}}
spec: {network: a, trustDomain: a.example, gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.1]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b, labels: {mall: harbor}}
spec: {network: b, trustDomain: b.example}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: c, labels: {mall: park}}
spec: {network: c, trustDomain: c.example, gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.3]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: d}
spec: {network: d, trustDomain: d.example, gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.4]}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: retail}
spec:
  namespace: shop
  apps: {stock: {labels: {app: stock}}, till: {labels: {app: till}}}
  placements:
  - {apps: [stock], clusters: [a, c, d]}
  - {apps: [till], clusters: [b, d]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: stock, project: retail, group: prod}
spec:
  port: 8080
  targetPort: 8080
  protocol: HTTP
  scope: "label:mall"
  clients: [till]
