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
    - app: app
      clusters:
        - {clusterProvider: edge, cluster: b}
  serviceAccounts:
    web: web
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
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/app
spec:
  app: app
  labels: {app: app}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/both
spec:
  app: web
  labels: {app: web}
  namespaces: [shop, shop-canary]
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web/access-points/read
spec:
  action: ALLOW
  url: []
  access: ["GET"]
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/app/access-points/all
spec:
  action: ALLOW
  url: []
  access: ["*"]
