anchor: /v2/cluster-providers/edge/clusters/a
spec:
  ipFamilies: [IPv4, IPv6]
  gateways:
    - {name: eastwest, role: eastwest, addresses: [192.0.2.10, 2001:db8::10]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  ipFamilies: [IPv6, IPv4]
---
anchor: /v2/cluster-providers/edge/clusters/c
spec:
  gateways:
    - {name: eastwest, role: eastwest, addresses: [192.0.2.30, 2001:db8::30]}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: web
      clusters: [{clusterProvider: edge, cluster: b}, {clusterProvider: edge, cluster: c}]
---
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app: reviews}
  serviceName: reviews
  port: 9080
  protocol: HTTP
  ports: [{name: raw, port: 7000, protocol: TCP}]
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
