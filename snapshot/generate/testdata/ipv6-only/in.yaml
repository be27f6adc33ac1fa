anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - {name: eastwest, role: eastwest, addresses: [2001:db8::10]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  gateways:
    - {name: eastwest, role: eastwest, addresses: [2001:db8::20]}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: web
      clusters: [{clusterProvider: edge, cluster: b}]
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
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: ["2001:db8:b::/48"]}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web/access-points/all
spec: {action: ALLOW, url: ["*"], access: ["*"]}
