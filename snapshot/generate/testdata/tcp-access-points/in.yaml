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
    - app: db
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: web
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: job
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: odd
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: ban
      clusters:
        - {clusterProvider: edge, cluster: a}
  serviceAccounts:
    web: web
    job: job
    odd: odd
    ban: ban
---
anchor: /v2/projects/shop/groups/prod/services/db
spec:
  app: db
  labels: {app: db}
  serviceName: db
  port: 5432
  protocol: TCP
  ports:
    - {name: tcp-admin, port: 5433, protocol: TCP, targetPort: 15433}
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/web
spec:
  app: web
  labels: {app: web}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/web/access-points/admin
spec:
  action: ALLOW
  url: []
  access: ["*"]
  ports: [5433]
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/job
spec:
  app: job
  labels: {app: job}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/job/access-points/limited
spec:
  action: ALLOW
  url: ["/x"]
  access: ["GET"]
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/odd
spec:
  app: odd
  labels: {app: odd}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/odd/access-points/limited
spec:
  action: ALLOW
  url: ["/x"]
  access: ["GET"]
  ports: [5432]
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/ban
spec:
  app: ban
  labels: {app: ban}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/ban/access-points/limited
spec:
  action: DENY
  url: ["/x"]
  access: ["GET"]
