# Only the named app passes the gateway: by its label, by its service account, or by both.
anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways: [{name: istio-egressgateway, role: egress}]
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  serviceAccounts: {pay: pay}
  placements:
    - {app: pay, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: web, clusters: [{clusterProvider: edge, cluster: a}]}
---
anchor: /v2/projects/shop/groups/prod/external-services/bank-pay
spec: {app: pay, labels: {app: pay}, externalServiceName: bank.example.com, port: 80, protocol: HTTP, egressGateway: true, tls: {mode: MUTUAL, credentialName: pay}}
---
anchor: /v2/projects/shop/groups/prod/external-services/bank-web
spec: {app: web, labels: {app: web}, externalServiceName: bank.example.com, port: 80, protocol: HTTP, egressGateway: true, tls: {mode: MUTUAL, credentialName: web}}
---
anchor: /v2/projects/shop/groups/prod/external-services/db
spec: {app: pay, externalServiceName: db.example.com, port: 5432, protocol: TCP, egressGateway: true}
