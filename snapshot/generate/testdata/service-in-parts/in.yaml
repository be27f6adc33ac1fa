anchor: /v2/cluster-providers/edge/clusters/a
spec:
  network: net-a
  region: eu
  zone: eu-1
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}
    - {name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [203.0.113.10]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  network: net-b
  region: us
  zone: us-1
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - {app: cart, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: front, clusters: [{clusterProvider: edge, cluster: b}]}
    - {app: batch, clusters: [{clusterProvider: edge, cluster: b}]}
    - {app: job, clusters: [{clusterProvider: edge, cluster: a}]}
---
anchor: /v2/projects/shop/groups/prod/services/web
spec:
  app: cart
  labels: {app: cart}
  serviceName: cart
  port: 80
  protocol: HTTP
  targetPort: 8080
  trafficPolicy: {loadBalancing: {type: LEAST_REQUEST}}
---
anchor: /v2/projects/shop/groups/prod/services/db
spec:
  app: cart
  labels: {app: cart}
  serviceName: cart
  port: 5432
  protocol: TCP
  ports: [{port: 80, protocol: HTTP, targetPort: 8080}]
  trafficPolicy: {circuitBreaking: {maxConnections: 9}}
  jwt: [{issuer: staff, jwksUri: "https://staff.example/keys"}]
---
anchor: /v2/projects/shop/groups/prod/services/metrics
spec:
  app: cart
  labels: {app: cart}
  serviceName: cart
  port: 9090
  protocol: HTTP
  authorization: open
  management: {tlsType: NONE}
---
anchor: /v2/projects/shop/groups/prod/services/web/clients/front
spec: {app: front, labels: {app: front}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/batch
spec: {app: batch, labels: {app: batch}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/front
spec: {app: job, labels: {app: job}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/web/routes/canary
spec: {match: [{path: {prefix: /new}, clients: [front]}], split: [{weight: 100, version: {labels: {version: v2}}}]}
---
anchor: /v2/projects/shop/groups/prod/services/db/routes/slow
spec: {timeout: 7s}
