# The client's app has a placement that selects no cluster. Unlike in client-not-placed, this is only a warning.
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
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: web
      selector: {matchLabels: {tier: shop}}
  serviceAccounts:
    web: web
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main
spec: {}
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/reviews
spec:
  app: reviews
  appLabel: app=reviews
  serviceName: reviews
  port: 9080
  protocol: HTTP
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/reviews/clients/web
spec:
  app: web
  appLabel: app=web
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/reviews/clients/web/access-points/read
spec:
  action: ALLOW
  url: []
  access: ["GET"]
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/pay
spec: {app: web, externalServiceName: api.example.com, port: 443, protocol: TLS}
