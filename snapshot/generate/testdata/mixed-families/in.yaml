anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - {name: eastwest, role: eastwest, addresses: [192.0.2.10]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  gateways:
    - {name: eastwest, role: eastwest, addresses: [192.0.2.20, 2001:db8::20]}
---
anchor: /v2/cluster-providers/edge/clusters/c
spec:
  gateways:
    - {name: eastwest, role: eastwest, addresses: [2001:db8::30]}
---
anchor: /v2/cluster-providers/edge/clusters/four
spec:
  ipFamilies: [IPv4]
---
anchor: /v2/cluster-providers/edge/clusters/six
spec:
  ipFamilies: [IPv6]
---
anchor: /v2/cluster-providers/edge/clusters/shown
spec:
  gateways:
    - {name: eastwest, role: eastwest, addresses: [2001:db8::40]}
---
anchor: /v2/cluster-providers/edge/clusters/unknown
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}, {clusterProvider: edge, cluster: c}]
    - app: web
      clusters: [{clusterProvider: edge, cluster: four}, {clusterProvider: edge, cluster: six}, {clusterProvider: edge, cluster: shown}, {clusterProvider: edge, cluster: unknown}]
---
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app: reviews}
  serviceName: reviews
  port: 9080
  protocol: HTTP
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
