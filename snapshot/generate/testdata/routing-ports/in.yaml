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
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: web
      clusters:
        - {clusterProvider: edge, cluster: b}
---
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app: reviews}
  serviceName: reviews
  port: 9080
  protocol: HTTP
  ports:
    - {port: 9090, protocol: GRPC}
    - {port: 5432, protocol: TCP}
    - {port: 8443, protocol: TLS}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web
spec:
  app: web
  labels: {app: web}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/reviews/routes/canary
spec:
  split:
    - {weight: 90, version: {labels: {version: v1}}}
    - {weight: 10, version: {labels: {version: v2}}}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/routes/read
spec:
  match:
    - methods: [GET]
  timeout: 1s
