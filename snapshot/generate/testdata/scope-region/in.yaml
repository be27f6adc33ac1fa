# Tills and ingress gateways fail over between a and b. c is alone in its region. d has no instance in its
# region, and e has no region. The split leads to b from the north alone.
anchor: /v2/cluster-providers/edge/clusters/a
spec:
  network: a
  region: north
  zone: n1
  trustDomain: a.example
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.1]}
    - {name: ingressgateway, role: ingress, addresses: [198.51.100.1]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  network: b
  region: north
  zone: n2
  trustDomain: b.example
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.2]}
    - {name: ingressgateway, role: ingress, addresses: [198.51.100.2]}
---
anchor: /v2/cluster-providers/edge/clusters/c
spec:
  network: c
  region: south
  trustDomain: c.example
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.3]}
    - {name: ingressgateway, role: ingress, addresses: [198.51.100.3]}
---
anchor: /v2/cluster-providers/edge/clusters/d
spec:
  network: d
  region: west
  trustDomain: d.example
---
anchor: /v2/cluster-providers/edge/clusters/e
spec:
  network: e
  trustDomain: e.example
---
anchor: /v2/projects/retail/groups/prod
spec:
  namespace: shop
  serviceAccounts: {stock: stock, till: till}
  placements:
    - {app: stock, clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}, {clusterProvider: edge, cluster: c}]}
    - {app: till, clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: c}, {clusterProvider: edge, cluster: d}, {clusterProvider: edge, cluster: e}]}
---
anchor: /v2/projects/retail/groups/prod/services/stock
spec:
  app: stock
  labels: {app: stock}
  serviceName: stock
  port: 8080
  targetPort: 8080
  protocol: HTTP
  scope: region
  externalSupport: true
  externalName: stock.example.com
---
anchor: /v2/projects/retail/groups/prod/services/stock/clients/till
spec:
  app: till
  labels: {app: till}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/retail/groups/prod/services/stock/routes/reports
spec:
  match: [{path: {prefix: /reports}}]
  split: [{weight: 100, cluster: edge/b}]
