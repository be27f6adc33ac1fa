anchor: /v2/cluster-providers/edge/clusters/a
spec:
  network: net-a
  region: eu
  zone: eu-1
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}
    - {name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [203.0.113.10]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  network: net-b
  region: us
  zone: us-1
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - {app: cart, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: front, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: back, clusters: [{clusterProvider: edge, cluster: a}]}
---
anchor: /v2/projects/shop/groups/prod/services/one
spec:
  app: cart
  labels: {app: cart}
  serviceName: cart
  port: 80
  protocol: HTTP
  externalSupport: true
---
anchor: /v2/projects/shop/groups/prod/services/two
spec:
  app: cart
  labels: {app: cart}
  serviceName: cart
  port: 80
  protocol: HTTP
  externalSupport: true
  ports: [{port: 5432, protocol: TCP}]
---
anchor: /v2/projects/shop/groups/prod/services/one/clients/front
spec: {app: front, labels: {app: front}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/two/clients/back
spec: {app: back, labels: {app: back}, namespaces: [], cidrs: []}
