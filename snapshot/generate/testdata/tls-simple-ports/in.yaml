anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: web
      clusters: [{clusterProvider: edge, cluster: a}]
---
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app: reviews}
  serviceName: reviews
  port: 9080
  protocol: HTTP
  ports: [{name: grpc, port: 9090, protocol: GRPC}, {name: tcp, port: 5432, protocol: TCP}, {name: tls, port: 8443, protocol: TLS}]
  management: {tlsType: SIMPLE}
  trafficPolicy: {circuitBreaking: {maxConnections: 5}}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
