anchor: /v2/cluster-providers/edge/clusters/a
spec:
  network: net-a
  region: eu
  zone: eu-1
  trustDomain: shops.example
  gateways:
    - name: eastwestgateway
      role: eastwest
      addresses: [192.0.2.10]
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  network: net-b
  region: us
  zone: us-1
  gateways:
    - name: eastwestgateway
      role: eastwest
      addresses: [192.0.2.20]
---
anchor: /v2/cluster-providers/edge/clusters/c
spec:
  network: net-c
  region: ap
  zone: ap-1
  trustDomain: depots.example
  gateways:
    - name: eastwestgateway
      role: eastwest
      addresses: [192.0.2.30]
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: abroad
      clusters:
        - {clusterProvider: edge, cluster: b}
    - app: everywhere
      clusters:
        - {clusterProvider: edge, cluster: a}
        - {clusterProvider: edge, cluster: b}
        - {clusterProvider: edge, cluster: c}
  serviceAccounts:
    abroad: abroad
    everywhere: everywhere
---
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app: reviews}
  serviceName: reviews
  port: 80
  protocol: HTTP
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/abroad
spec:
  app: abroad
  labels: {app: abroad}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/abroad/access-points/read
spec:
  action: ALLOW
  url: []
  access: [GET]
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/abroad/access-points/never
spec:
  action: DENY
  url: [/admin/*]
  access: ["*"]
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/everywhere
spec:
  app: everywhere
  labels: {app: everywhere}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/everywhere/access-points/read
spec:
  action: ALLOW
  url: []
  access: [GET]
