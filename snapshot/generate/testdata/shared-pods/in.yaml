# Two services have the same pods. Clients of one may not call the ports of the other.
# The ports of the service with mutual TLS accept nothing else.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: catalog
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: web
      clusters: [{clusterProvider: edge, cluster: a}]
  serviceAccounts: {web: web}
---
anchor: /v2/projects/shop/groups/prod/services/catalog
spec:
  app: catalog
  labels: {app: catalog}
  serviceName: catalog
  port: 80
  targetPort: 8080
  protocol: HTTP
---
anchor: /v2/projects/shop/groups/prod/services/catalog/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/catalog/clients/web/access-points/read
spec: {action: ALLOW, url: ["/items"], access: [GET]}
---
anchor: /v2/projects/shop/groups/prod/services/catalog/clients/web/access-points/no-drafts
spec: {action: DENY, url: ["/drafts/*"], access: ["*"]}
---
anchor: /v2/projects/ops/groups/watch~v1~prod
spec:
  namespace: shop
  placements:
    - app: metrics
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: scraper
      clusters: [{clusterProvider: edge, cluster: a}]
  serviceAccounts: {scraper: scraper}
---
anchor: /v2/projects/ops/groups/watch~v1~prod/services/metrics
spec:
  app: metrics
  labels: {app: catalog}
  serviceName: catalog-metrics
  port: 9090
  protocol: HTTP
  authorization: clients
  management: {tlsType: NONE}
---
anchor: /v2/projects/ops/groups/watch~v1~prod/services/metrics/clients/scraper
spec: {app: scraper, labels: {app: scraper}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/ops/groups/watch~v1~prod/services/metrics/clients/scraper/access-points/wrong-port
spec: {action: DENY, url: [], access: ["*"], ports: [8080]}
