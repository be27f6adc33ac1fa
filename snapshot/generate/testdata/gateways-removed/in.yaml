# Clusters lose the addresses of their ingress gateways, and an egress gateway. Nothing
# leads to these any more, and no call goes around the egress gateway.
anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - {name: ingress, role: ingress, namespace: istio-ingress, addresses: [203.0.113.10]}
    - {name: egress, role: egress, namespace: istio-egress}
  dns: {provider: aws, zone: example.com}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: web
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: batch
      clusters: [{clusterProvider: edge, cluster: b}]
---
anchor: /v2/projects/shop/groups/prod/services/web
spec:
  app: web
  labels: {app: web}
  serviceName: web
  port: 80
  protocol: HTTP
  externalSupport: true
  externalName: web.example.com
---
anchor: /v2/projects/shop/groups/prod/services/db
spec: {app: web, labels: {app: db}, serviceName: db, port: 5432, protocol: TCP, serviceMesh: none}
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/batch
spec: {app: batch, labels: {app: batch}, namespaces: [], cidrs: [192.0.2.0/24]}
---
anchor: /v2/projects/shop/groups/prod/external-services/pay
spec: {app: web, externalServiceName: api.example.com, port: 80, protocol: HTTP, tls: {mode: SIMPLE}, egressGateway: true}
---
anchor: /v2/cluster-providers/edge/clusters/a
spec:
  gateways:
    - {name: ingress, role: ingress, namespace: istio-ingress}
  dns: {provider: aws, zone: example.com}
