anchor: /v2/cluster-providers/edge/clusters/a
spec:
  network: net-a
  region: eu
  zone: eu-1
  gateways:
    - name: eastwestgateway
      role: eastwest
      addresses: [192.0.2.10]
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  network: net-b
  region: us
  zone: us-1
  gateways:
    - name: eastwestgateway
      role: eastwest
      addresses: [192.0.2.20]
---
anchor: /v2/cluster-providers/edge/clusters/c
spec:
  network: net-c
  region: us
  zone: us-2
  gateways:
    - name: eastwestgateway
      role: eastwest
      addresses: [192.0.2.30]
---
anchor: /v2/cluster-providers/edge/clusters/d
spec:
  region: asia
  zone: asia-1
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters:
        - {clusterProvider: edge, cluster: a}
        - {clusterProvider: edge, cluster: b}
        - {clusterProvider: edge, cluster: c}
    - app: web
      clusters:
        - {clusterProvider: edge, cluster: d}
---
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app: reviews}
  serviceName: reviews
  port: 9080
  protocol: HTTP
  trafficPolicy:
    locality:
      mode: local-first
      failover: [{from: asia, to: eu}]
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web
spec:
  app: web
  labels: {app: web}
  namespaces: []
  cidrs: []
