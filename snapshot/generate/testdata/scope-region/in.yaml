# Tills and ingress gateways fail over between a and b. c is alone in its region. d has no instance in its
# region, and e has no region. The split leads to b from the north alone.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  network: a
  region: north
  zone: n1
  trustDomain: a.example
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.1]}
  - {name: ingressgateway, role: ingress, addresses: [198.51.100.1]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec:
  network: b
  region: north
  zone: n2
  trustDomain: b.example
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.2]}
  - {name: ingressgateway, role: ingress, addresses: [198.51.100.2]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: c}
spec:
  network: c
  region: south
  trustDomain: c.example
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.3]}
  - {name: ingressgateway, role: ingress, addresses: [198.51.100.3]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: d}
spec: {network: d, region: west, trustDomain: d.example}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: e}
spec: {network: e, trustDomain: e.example}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: retail}
spec:
  namespace: shop
  apps: {stock: {labels: {app: stock}}, till: {labels: {app: till}}}
  placements:
  - {apps: [stock], clusters: [a, b, c]}
  - {apps: [till], clusters: [a, c, d, e]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: stock, project: retail, group: prod}
spec:
  port: 8080
  targetPort: 8080
  protocol: HTTP
  scope: region
  expose: {hosts: [stock.example.com]}
  clients: [till]
  routes: [{name: reports, match: [{path: {prefix: /reports}}], split: [{weight: 100, cluster: b}]}]
