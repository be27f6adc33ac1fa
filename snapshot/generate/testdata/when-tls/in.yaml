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
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: reviews
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: net
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: head
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: deny-head
      clusters:
        - {clusterProvider: edge, cluster: a}
  serviceAccounts:
    net: net
    head: head
    deny-head: deny-head
---
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app: reviews}
  serviceName: reviews
  port: 8443
  protocol: TLS
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/net
spec:
  app: net
  labels: {app: net}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/net/access-points/a
spec:
  action: ALLOW
  url: []
  access: []
  ports: [8443]
  when:
    - {key: source.ip, values: [10.1.0.0/16]}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/head
spec:
  app: head
  labels: {app: head}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/head/access-points/a
spec:
  action: ALLOW
  url: []
  access: []
  ports: [8443]
  when:
    - {key: "request.headers[x]", values: [yes-please]}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/deny-head
spec:
  app: deny-head
  labels: {app: deny-head}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/deny-head/access-points/d
spec:
  action: DENY
  url: []
  access: []
  when:
    - {key: "request.headers[x]", values: [yes-please]}
    - {key: connection.sni, values: [a.example]}
