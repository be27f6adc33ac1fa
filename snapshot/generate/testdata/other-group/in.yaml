anchor: /v2/cluster-providers/edge/clusters/a
spec:
  network: net-a
  region: eu
  zone: eu-1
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
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters:
        - {clusterProvider: edge, cluster: a}
---
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app: reviews}
  serviceName: reviews
  port: 9080
  protocol: HTTP
---
anchor: /v2/projects/desk/groups/helpdesk~v2~Blue_1.x
spec:
  namespace: desk
  placements:
    - app: agent
      clusters:
        - {clusterProvider: edge, cluster: b}
  serviceAccounts:
    agent: agent
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/agent
spec:
  app: agent
  labels: {app: agent}
  namespaces: []
  cidrs: []
  group: {project: desk, group: helpdesk~v2~Blue_1.x}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/agent/access-points/all
spec:
  action: ALLOW
  url: []
  access: ["*"]
