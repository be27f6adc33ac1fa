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
  region: ap
  zone: ap-1
  gateways:
    - name: eastwestgateway
      role: eastwest
      addresses: [192.0.2.30]
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters:
        - {clusterProvider: edge, cluster: a}
        - {clusterProvider: edge, cluster: b}
    - app: web
      clusters:
        - {clusterProvider: edge, cluster: a}
        - {clusterProvider: edge, cluster: c}
---
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app: reviews}
  serviceName: reviews
  port: 9080
  targetPort: 9080
  protocol: HTTP
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web
spec:
  app: web
  labels: {app: web}
  namespaces: [front]
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/reviews/routes/shift
spec:
  split:
    - {weight: 50, cluster: edge/a}
    - {weight: 30, cluster: edge/b, version: {labels: {version: v2}}}
    - {weight: 20, cluster: edge/c}
