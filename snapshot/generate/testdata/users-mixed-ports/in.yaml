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
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: everywhere
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: http-port
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: both-ports
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: tcp-port
      clusters:
        - {clusterProvider: edge, cluster: a}
  serviceAccounts:
    everywhere: everywhere
    http-port: http-port
    both-ports: both-ports
    tcp-port: tcp-port
---
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app: reviews}
  serviceName: reviews
  port: 80
  protocol: HTTP
  targetPort: 8080
  ports:
    - {name: tcp-data, port: 9000, protocol: TCP, targetPort: 19000}
    - {name: tls-raw, port: 9443, protocol: TLS}
  jwt:
    - issuer: https://login.example
      jwksUri: https://login.example/keys
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/everywhere
spec:
  app: everywhere
  labels: {app: everywhere}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/everywhere/access-points/a
spec:
  action: ALLOW
  url: []
  access: []
  users:
    - {issuer: "https://login.example", subjects: [alice]}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/http-port
spec:
  app: http-port
  labels: {app: http-port}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/http-port/access-points/a
spec:
  action: ALLOW
  url: []
  access: []
  ports: [80]
  users:
    - {issuer: "https://login.example", subjects: [alice]}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/both-ports
spec:
  app: both-ports
  labels: {app: both-ports}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/both-ports/access-points/a
spec:
  action: ALLOW
  url: []
  access: []
  ports: [80, 9000]
  users:
    - {issuer: "https://login.example", subjects: [alice]}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/tcp-port
spec:
  app: tcp-port
  labels: {app: tcp-port}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/tcp-port/access-points/a
spec:
  action: ALLOW
  url: []
  access: []
  ports: [9000]
  users:
    - {issuer: "https://login.example", subjects: [alice]}
