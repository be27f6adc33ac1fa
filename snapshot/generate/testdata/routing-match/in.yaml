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
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web
spec:
  app: web
  labels: {app: web}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/reviews/routes/everything
spec:
  match:
    - path: {prefix: /api/}
      headers: {x-user: {exact: jane}, x-agent: {regex: "bot.*"}}
      queryParams: {debug: {prefix: "y"}}
      methods: [get, POST]
    - path: {exact: /health}
      methods: [HEAD]
    - path: {regex: "/v[0-9]+/.*"}
  timeout: 2s
---
anchor: /v2/projects/shop/groups/prod/services/reviews/routes/exact
spec:
  match:
    - path: {exact: /api/x}
  timeout: 3s
---
anchor: /v2/projects/shop/groups/prod/services/reviews/routes/first
spec:
  priority: 10
  match:
    - headers: {x-user: {exact: joe}}
  timeout: 4s
---
anchor: /v2/projects/shop/groups/prod/services/reviews/routes/last
spec:
  timeout: 5s
