# Ambient pods get no dry-run policies: older releases of Istio would enforce them.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {dataPlane: ambient}
---
anchor: /v2/projects/shop/groups/prod
spec: {namespace: shop, placements: [{app: server, clusters: [{clusterProvider: edge, cluster: a}]}, {app: web, clusters: [{clusterProvider: edge, cluster: a}]}]}
---
anchor: /v2/projects/shop/groups/prod/services/cart
spec: {app: server, labels: {app: cart}, serviceName: cart, port: 80, targetPort: 80, protocol: HTTP, authorization: audit}
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/web
spec: {app: web, labels: {app: web}, serviceAccount: web, namespaces: [], cidrs: []}
