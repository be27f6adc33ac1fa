# An open service has the same pods as one that limits its callers.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: web
      clusters: [{clusterProvider: edge, cluster: a}]
---
anchor: /v2/projects/shop/groups/prod/services/web
spec: {app: web, labels: {app: web}, serviceName: web, port: 80, protocol: HTTP, authorization: clients}
---
anchor: /v2/projects/shop/groups/prod/services/web/clients/front
spec: {app: web, labels: {app: front}, namespaces: [], cidrs: [], serviceAccount: front}
---
anchor: /v2/projects/shop/groups/prod/services/other
spec: {app: web, labels: {app: web}, serviceName: other, port: 81, protocol: HTTP, authorization: open}
