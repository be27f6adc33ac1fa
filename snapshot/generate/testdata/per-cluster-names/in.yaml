# The office calls each printer by a name of its own, and tills call only theirs.
anchor: /v2/cluster-providers/edge/clusters/center
spec:
  network: center
  trustDomain: center.example
---
anchor: /v2/cluster-providers/edge/clusters/shop-1
spec:
  network: shop-1
  trustDomain: shop-1.example
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.2]}
---
anchor: /v2/cluster-providers/edge/clusters/shop-2
spec:
  network: shop-2
  trustDomain: shop-2.example
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.3]}
---
anchor: /v2/projects/retail/groups/prod
spec:
  namespace: shop
  sidecarScope: true
  serviceAccounts: {printer: printer, till: till, office: office}
  placements:
    - {app: printer, clusters: [{clusterProvider: edge, cluster: shop-1}, {clusterProvider: edge, cluster: shop-2}]}
    - {app: till, clusters: [{clusterProvider: edge, cluster: shop-1}, {clusterProvider: edge, cluster: shop-2}]}
    - {app: office, clusters: [{clusterProvider: edge, cluster: center}]}
---
anchor: /v2/projects/retail/groups/prod/services/printer
spec:
  app: printer
  labels: {app: printer}
  serviceName: printer
  port: 8080
  targetPort: 8080
  protocol: HTTP
  perClusterNames: true
---
anchor: /v2/projects/retail/groups/prod/services/printer/clients/till
spec:
  app: till
  labels: {app: till}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/retail/groups/prod/services/printer/clients/office
spec:
  app: office
  labels: {app: office}
  namespaces: []
  cidrs: []
