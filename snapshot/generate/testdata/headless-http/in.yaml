anchor: /v2/cluster-providers/edge/clusters/a
spec:
  region: eu
  zone: eu-1
  gateways:
    - {name: eastwest, role: eastwest, addresses: [192.0.2.10]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  region: us
  zone: us-1
  gateways:
    - {name: eastwest, role: eastwest, addresses: [192.0.2.20]}
---
anchor: /v2/cluster-providers/edge/clusters/c
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}]
    - app: web
      clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: c}]
---
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app: reviews}
  serviceName: reviews
  port: 9080
  protocol: HTTP
  scope: fleet
  targetPort: 8080
  ports: [{name: peer, port: 7000, protocol: TCP}]
  headless: true
  trafficPolicy: {loadBalancing: {type: LEAST_REQUEST}}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
