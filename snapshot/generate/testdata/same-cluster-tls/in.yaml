anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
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
  port: 9080
  protocol: TLS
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
  url: []
  access: ["*"]
  ports: [9080]
---
anchor: /v2/projects/shop/groups/prod/services/reviews/routes/canary
spec:
  split:
    - {weight: 90, version: {labels: {version: v1}}}
    - {weight: 10, version: {labels: {version: v2}}}
