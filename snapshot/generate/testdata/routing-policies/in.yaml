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
anchor: /v2/projects/shop/groups/prod/services/reviews/routes/headers
spec:
  match:
    - path: {prefix: /headers}
  headers:
    request: {set: {x-a: b}, add: {x-c: d}, remove: [x-e]}
    response: {remove: [server]}
  cors:
    allowOrigins: [{exact: "https://shop.example"}]
    allowMethods: [get, PUT]
    allowHeaders: [x-a]
    exposeHeaders: [x-b]
    maxAge: 24h
    allowCredentials: true
---
anchor: /v2/projects/shop/groups/prod/services/reviews/routes/moved
spec:
  match:
    - path: {exact: /old}
  redirect: {uri: /new, authority: shop.example, scheme: https, status: 308}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/routes/rewrite
spec:
  match:
    - path: {prefix: /rewrite/}
  rewrite: {uri: /, authority: inner.example}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/routes/slow
spec:
  match:
    - path: {prefix: /slow}
  timeout: 10s
  retries: {attempts: 3, perTryTimeout: 2s, "on": "5xx,reset,503"}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/routes/test
spec:
  match:
    - path: {prefix: /test}
  retries: {attempts: 0}
  fault:
    delay: {percent: 0.5, duration: 1500ms}
    abort: {percent: 10, status: 503}
  mirror: {version: {labels: {version: v2}}, percent: 25}
