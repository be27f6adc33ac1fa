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
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: istio-system
  sidecarScope: true
  placements:
    - app: web
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: catalog
      clusters:
        - {clusterProvider: edge, cluster: a}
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
