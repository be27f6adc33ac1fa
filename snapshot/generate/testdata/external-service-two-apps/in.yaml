# Two apps call one host and port, with and without a client certificate. Two databases share a port.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - {app: pay, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: web, clusters: [{clusterProvider: edge, cluster: a}]}
---
anchor: /v2/projects/shop/groups/prod/external-services/maps-pay
spec: {app: pay, externalServiceName: maps.example.com, port: 443, protocol: TLS}
---
anchor: /v2/projects/shop/groups/prod/external-services/maps-web
spec: {app: web, externalServiceName: maps.example.com, port: 443, protocol: TLS}
---
anchor: /v2/projects/shop/groups/prod/external-services/bank-guest
spec: {app: web, externalServiceName: bank.example.com, port: 80, protocol: HTTP, tls: {}}
---
anchor: /v2/projects/shop/groups/prod/external-services/bank-pay
spec: {app: pay, labels: {app: pay}, externalServiceName: bank.example.com, port: 80, protocol: HTTP, tls: {mode: MUTUAL, credentialName: pay}}
---
anchor: /v2/projects/shop/groups/prod/external-services/db1
spec: {app: pay, externalServiceName: db1.example.com, port: 5432, protocol: TCP}
---
anchor: /v2/projects/shop/groups/prod/external-services/db2
spec: {app: pay, externalServiceName: db2.example.com, port: 5432, protocol: TCP}
