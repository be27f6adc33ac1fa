anchor: /v2/cluster-providers/edge/clusters/a
spec:
  trustDomain: a.example.com
  clusterDomain: a.local
  istio: {revision: canary}
  gateways:
    - name: eastwestgateway
      role: eastwest
      addresses: [192.0.2.10]
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  trustDomain: b.example.com
  clusterDomain: b.local
  gateways:
    - name: eastwestgateway
      role: eastwest
      addresses: [192.0.2.20]
---
anchor: /v2/cluster-providers/edge/clusters/c
spec:
  trustDomain: c.example.com
  clusterDomain: c.local
  istio: {revision: stable}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters:
        - {clusterProvider: edge, cluster: a}
        - {clusterProvider: edge, cluster: b}
    - app: web
      clusters:
        - {clusterProvider: edge, cluster: b}
        - {clusterProvider: edge, cluster: c}
  serviceAccounts:
    web: web
    reviews: reviews
---
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app: reviews}
  serviceName: reviews
  port: 9080
  protocol: HTTP
  scope: fleet
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web
spec:
  app: web
  labels: {app: web}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web/access-points/all
spec:
  action: ALLOW
  url: []
  access: ["*"]
