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
---
anchor: /v2/projects/shop/groups/prod/services/db
spec:
  app: db
  labels: {app: db}
  serviceName: db
  port: 5432
  protocol: MYSQL
  trafficPolicy:
    loadBalancing: {type: LEAST_CONN, warmupSeconds: 30}
    circuitBreaking: {http2MaxRequests: 4}
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/web
spec:
  app: web
  labels: {app: web}
  namespaces: []
  cidrs: []
