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
    - app: vault
      clusters:
        - {clusterProvider: edge, cluster: a}
    - app: web
      clusters:
        - {clusterProvider: edge, cluster: b}
---
anchor: /v2/projects/shop/groups/prod/services/vault
spec:
  app: vault
  labels: {app: vault}
  serviceName: vault
  port: 8200
  protocol: TLS
---
anchor: /v2/projects/shop/groups/prod/services/vault/clients/web
spec:
  app: web
  labels: {app: web}
  namespaces: []
  cidrs: []
