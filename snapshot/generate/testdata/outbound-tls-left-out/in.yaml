# Two apps call one port in plain text, and only the second says so. There is no DestinationRule.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
---
anchor: /v2/projects/shop/groups/store~v1~prod
spec:
  namespace: shop
  placements:
    - {app: job, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: web, clusters: [{clusterProvider: edge, cluster: a}]}
---
anchor: /v2/projects/shop/groups/store~v1~prod/external-services/main~job
spec: {app: job, externalServiceName: rates.example.com, port: 80, protocol: HTTP}
---
anchor: /v2/projects/shop/groups/store~v1~prod/external-services/main~web
spec: {app: web, externalServiceName: rates.example.com, port: 80, protocol: HTTP, tls: {mode: NONE}}
