# b is in the mall of a, and calls its stock. c is in another mall. d has no mall, so it keeps to itself.
anchor: /v2/cluster-providers/edge/clusters/a
metadata:
  labels: {mall: harbor}
spec:
  network: a
  trustDomain: a.example
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.1]}
---
anchor: /v2/cluster-providers/edge/clusters/b
metadata:
  labels: {mall: harbor}
spec:
  network: b
  trustDomain: b.example
---
anchor: /v2/cluster-providers/edge/clusters/c
metadata:
  labels: {mall: park}
spec:
  network: c
  trustDomain: c.example
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.3]}
---
anchor: /v2/cluster-providers/edge/clusters/d
spec:
  network: d
  trustDomain: d.example
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.4]}
---
anchor: /v2/projects/retail/groups/prod
spec:
  namespace: shop
  serviceAccounts: {stock: stock, till: till}
  placements:
    - {app: stock, clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: c}, {clusterProvider: edge, cluster: d}]}
    - {app: till, clusters: [{clusterProvider: edge, cluster: b}, {clusterProvider: edge, cluster: d}]}
---
anchor: /v2/projects/retail/groups/prod/services/stock
spec:
  app: stock
  labels: {app: stock}
  serviceName: stock
  port: 8080
  targetPort: 8080
  protocol: HTTP
  scope: label:mall
---
anchor: /v2/projects/retail/groups/prod/services/stock/clients/till
spec:
  app: till
  labels: {app: till}
  namespaces: []
  cidrs: []
