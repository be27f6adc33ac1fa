# Each data plane calls each other one across clusters, and within cluster a.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {dataPlane: ambient}
---
anchor: /v2/cluster-providers/edge/clusters/c
spec: {dataPlane: sidecar, gateways: [{name: gateway, role: eastwest, addresses: [192.0.2.3]}]}
---
anchor: /v2/cluster-providers/edge/clusters/d
metadata: {labels: {tier: web}}
spec: {dataPlane: sidecar, gateways: [{name: gateway, role: eastwest, addresses: [192.0.2.4]}]}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - {app: cart, clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: c}]}
    - {app: web, selector: {matchLabels: {tier: web}}}
    - {app: old, dataPlane: sidecar, clusters: [{clusterProvider: edge, cluster: a}]}
---
anchor: /v2/projects/shop/groups/prod/services/cart
spec: {app: cart, labels: {app: cart}, serviceName: cart, port: 80, targetPort: 80, protocol: HTTP, scope: fleet}
---
anchor: /v2/projects/shop/groups/prod/services/cart/routes/retry
spec: {retries: {attempts: 3}}
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/web
spec: {app: web, labels: {app: web}, serviceAccount: web, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/web/access-points/read
spec: {action: ALLOW, url: ['*'], access: [GET]}
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/old
spec: {app: old, labels: {app: old}, serviceAccount: old, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/old/access-points/read
spec: {action: ALLOW, url: ['*'], access: [GET]}
---
# An ambient cluster is added after the intents were written. Its client gets no objects.
anchor: /v2/cluster-providers/edge/clusters/b
metadata: {labels: {tier: web}}
spec: {dataPlane: ambient}
