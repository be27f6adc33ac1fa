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
    - app: web
      clusters:
        - {clusterProvider: edge, cluster: a}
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
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web
spec:
  app: web
  labels: {app: web}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web/access-points/beta
spec:
  action: ALLOW
  url: [/beta/*]
  access: [GET]
  when:
    - {key: "request.headers[x-beta]", values: [yes-please]}
    - {key: source.ip, notValues: [10.9.0.0/16]}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web/access-points/plain
spec:
  action: ALLOW
  url: [/public/*]
  access: [GET]
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web/access-points/net
spec:
  action: DENY
  url: []
  access: []
  when:
    - {key: remote.ip, values: [203.0.113.0/24]}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web/access-points/token
spec:
  action: DENY
  url: [/admin/*]
  access: []
  when:
    - {key: request.auth.principal, notValues: ["*"]}
