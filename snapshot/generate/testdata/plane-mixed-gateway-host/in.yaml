# The cluster has a custom domain, and the global name is the host that other clusters request from its
# east-west gateway. The gateway runs in the service's namespace, so it shares the global name's objects.
anchor: /v2/cluster-providers/edge/clusters/a
spec:
  dataPlane: mixed
  clusterDomain: k8s.local
  gateways:
    - {name: eastwest, role: eastwest, namespace: shop, addresses: [192.0.2.1]}
---
# Here the gateway runs in another namespace, and has its own DestinationRule.
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  dataPlane: mixed
  clusterDomain: k8s.local
  gateways:
    - {name: eastwest, role: eastwest, addresses: [192.0.2.2]}
---
anchor: /v2/cluster-providers/edge/clusters/c
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  serviceAccounts: {cart: cart, web: web}
  placements:
    - {app: cart, clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}]}
    - {app: web, clusters: [{clusterProvider: edge, cluster: c}]}
---
anchor: /v2/projects/shop/groups/prod/services/cart
spec:
  app: cart
  labels: {app: cart}
  serviceName: cart
  port: 80
  targetPort: 8080
  protocol: HTTP
  globalName: cart.shop.svc.cluster.local
  trafficPolicy: {loadBalancing: {type: RANDOM}}
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
