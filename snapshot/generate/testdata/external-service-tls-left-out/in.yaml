# Two apps call one port in plain text, and only the second says so. There is no DestinationRule.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - {app: job, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: web, clusters: [{clusterProvider: edge, cluster: a}]}
---
anchor: /v2/projects/shop/groups/prod/external-services/job
spec: {app: job, externalServiceName: rates.example.com, port: 80, protocol: HTTP}
---
anchor: /v2/projects/shop/groups/prod/external-services/web
spec: {app: web, externalServiceName: rates.example.com, port: 80, protocol: HTTP, tls: {mode: NONE}}
