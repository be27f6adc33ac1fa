# A cluster becomes ambient after the intents were written. The hosts get no endpoints, so that no call leaves in plain text.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  serviceAccounts: {pay: pay, web: web}
  placements:
    - {app: pay, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: web, clusters: [{clusterProvider: edge, cluster: a}]}
---
anchor: /v2/projects/shop/groups/prod/external-services/bank-pay
spec: {app: pay, labels: {app: pay}, externalServiceName: bank.example.com, port: 80, protocol: HTTP, tls: {mode: MUTUAL, credentialName: pay}}
---
anchor: /v2/projects/shop/groups/prod/external-services/maps
spec: {app: web, labels: {app: web}, externalServiceName: maps.example.com, port: 443, protocol: TLS, egressGateway: true}
---
anchor: /v2/cluster-providers/edge/clusters/a
spec: {dataPlane: ambient, gateways: [{name: egress, role: egress}]}
