# The till on b reaches neither service. The kiosk runs only there, so a admits neither its identity nor its addresses.
anchor: /v2/cluster-providers/edge/clusters/a
spec:
  network: a
  trustDomain: a.example
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.1]}
    - {name: ingressgateway, role: ingress, addresses: [198.51.100.1]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  network: b
  trustDomain: b.example
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.2]}
---
anchor: /v2/projects/retail/groups/prod
spec:
  namespace: shop
  sidecarScope: true
  serviceAccounts: {printer: printer, scale: scale, till: till, kiosk: kiosk}
  placements:
    - {app: printer, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: scale, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: till, clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}]}
    - {app: kiosk, clusters: [{clusterProvider: edge, cluster: b}]}
---
anchor: /v2/projects/retail/groups/prod/services/printer
spec:
  app: printer
  labels: {app: printer}
  serviceName: printer
  port: 8080
  targetPort: 8080
  protocol: HTTP
  scope: cluster
---
anchor: /v2/projects/retail/groups/prod/services/printer/clients/till
spec:
  app: till
  labels: {app: till}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/retail/groups/prod/services/printer/clients/kiosk
spec:
  app: kiosk
  labels: {app: kiosk}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/retail/groups/prod/services/scale
spec:
  app: scale
  labels: {app: scale}
  serviceName: scale
  port: 8080
  targetPort: 8080
  protocol: HTTP
  scope: cluster
  serviceMesh: none
---
anchor: /v2/projects/retail/groups/prod/services/scale/clients/till
spec:
  app: till
  labels: {app: till}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/retail/groups/prod/services/scale/clients/kiosk
spec:
  app: kiosk
  labels: {app: kiosk}
  namespaces: []
  cidrs: [10.2.0.0/16]
