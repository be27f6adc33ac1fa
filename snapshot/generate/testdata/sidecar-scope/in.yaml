anchor: /v2/cluster-providers/edge/clusters/a
spec:
  network: net-a
  region: eu
  zone: eu-a
  gateways:
    - name: eastwestgateway
      role: eastwest
      addresses: [192.0.2.10]
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  network: net-b
  region: eu
  zone: eu-b
  gateways:
    - name: eastwestgateway
      role: eastwest
      addresses: [192.0.2.20]
  istio: {rootNamespace: istio-config}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  sidecarScope: true
  placements:
    - app: web
      clusters:
        - {clusterProvider: edge, cluster: a}
        - {clusterProvider: edge, cluster: b}
    - app: catalog
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: reviews
      clusters:
        - {clusterProvider: edge, cluster: a}
---
anchor: /v2/projects/shop/groups/depot
spec:
  namespace: depot
  placements:
    - app: stock
      clusters:
        - {clusterProvider: edge, cluster: b}
    - app: ledger
      clusters:
        - {clusterProvider: edge, cluster: b}
---
anchor: /v2/projects/shop/groups/prod/services/catalog
spec:
  app: catalog
  labels: {app: catalog}
  serviceName: catalog
  port: 80
  protocol: HTTP
---
anchor: /v2/projects/shop/groups/prod/services/catalog/clients/web
spec:
  app: web
  labels: {app: web}
  namespaces: []
  cidrs: []
  serviceAccount: web
---
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app: reviews}
  serviceName: reviews
  port: 80
  protocol: HTTP
---
anchor: /v2/projects/shop/groups/depot/services/stock
spec:
  app: stock
  labels: {app: stock}
  serviceName: stock
  port: 80
  protocol: HTTP
---
anchor: /v2/projects/shop/groups/depot/services/stock/clients/web
spec:
  app: web
  labels: {app: web}
  namespaces: []
  cidrs: []
  serviceAccount: web
  group: {project: shop, group: prod}
---
anchor: /v2/projects/shop/groups/depot/services/ledger
spec:
  app: ledger
  labels: {app: ledger}
  serviceName: ledger
  port: 5432
  protocol: TCP
---
anchor: /v2/projects/shop/groups/depot/services/ledger/clients/web
spec:
  app: web
  labels: {app: web}
  namespaces: []
  cidrs: []
  serviceAccount: web
  group: {project: shop, group: prod}
