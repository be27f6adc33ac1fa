# ztunnel applies a ServiceEntry with an address to all namespaces, so plain external services avoid one.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {dataPlane: ambient}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - {app: web, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: moving, dataPlane: mixed, clusters: [{clusterProvider: edge, cluster: a}]}
---
anchor: /v2/projects/shop/groups/prod/external-services/ambient-http
spec: {app: web, externalServiceName: api.example.net, port: 80, protocol: HTTP}
---
anchor: /v2/projects/shop/groups/prod/external-services/ambient-tcp
spec: {app: web, externalServiceName: db.example.net, port: 5432, protocol: TCP}
---
anchor: /v2/projects/shop/groups/prod/external-services/endpoints
spec: {app: web, externalServiceName: fixed.example.net, port: 5432, protocol: TCP, endpoints: [db.example.net]}
---
anchor: /v2/projects/shop/groups/prod/external-services/mixed-tcp
spec: {app: moving, externalServiceName: mail.example.net, port: 25, protocol: TCP}
---
anchor: /v2/projects/shop/groups/prod/external-services/shared-ambient
spec: {app: web, externalServiceName: shared.example.net, port: 80, protocol: HTTP}
---
anchor: /v2/projects/shop/groups/prod/external-services/shared-mixed
spec: {app: moving, externalServiceName: shared.example.net, port: 443, protocol: HTTPS}
