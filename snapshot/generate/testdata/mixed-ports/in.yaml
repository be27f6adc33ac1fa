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
  istio: {version: 1.31.0} # the first release with http2KeepAlive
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
        - {clusterProvider: edge, cluster: a}
        - {clusterProvider: edge, cluster: b}
  serviceAccounts:
    web: web
---
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app: reviews}
  serviceName: reviews
  port: 80
  protocol: HTTP
  ports:
    - {name: grpc, port: 9090, protocol: GRPC}
    - {name: tcp-data, port: 9000, protocol: TCP, targetPort: 19000}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web
spec:
  app: web
  labels: {app: web}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web/access-points/read
spec:
  action: ALLOW
  url: ["/reviews/*"]
  access: ["GET"]
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web/access-points/data
spec:
  action: ALLOW
  url: []
  access: ["*"]
  ports: [9000]
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web/access-points/never
spec:
  action: DENY
  url: ["/admin/*"]
  access: ["*"]
