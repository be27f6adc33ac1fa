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
anchor: /v2/projects/shop/groups/batch
spec:
  namespace: shop
  placements:
    - app: job
      clusters:
        - {clusterProvider: edge, cluster: a}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  sidecarScope: true
  placements:
    - app: web
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: catalog
      clusters:
        - {clusterProvider: edge, cluster: a}
---
anchor: /v2/projects/shop/groups/tools
spec:
  namespace: tools
  placements:
    - app: probe
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: metrics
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
anchor: /v2/projects/shop/groups/prod/services/catalog/clients/job
spec:
  app: job
  labels: {app: job}
  namespaces: []
  cidrs: []
  serviceAccount: job
  group: {project: shop, group: batch}
---
anchor: /v2/projects/shop/groups/prod/services/catalog/clients/probe
spec:
  app: probe
  labels: {app: probe}
  namespaces: []
  cidrs: []
  serviceAccount: probe
  group: {project: shop, group: tools}
---
anchor: /v2/projects/shop/groups/tools/services/metrics
spec:
  app: metrics
  labels: {app: metrics}
  serviceName: metrics
  port: 80
  protocol: HTTP
---
anchor: /v2/projects/shop/groups/tools/services/metrics/clients/probe
spec:
  app: probe
  labels: {app: probe}
  namespaces: [shop]
  cidrs: []
  serviceAccount: probe
---
anchor: /v2/projects/shop/groups/tools/istio-resources/mail
spec:
  clusters:
    clusters:
      - {clusterProvider: edge, cluster: a}
  resource:
    apiVersion: networking.istio.io/v1
    kind: ServiceEntry
    metadata: {name: mail, namespace: shop}
    spec: {hosts: [mail.example.com], resolution: DNS, ports: [{number: 25, name: smtp, protocol: TCP}]}
