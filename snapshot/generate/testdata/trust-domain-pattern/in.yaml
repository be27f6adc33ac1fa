# A pattern admits and denies the tills of the shops. It also matches the data center, whose own tills
# have a rule of their own. The kiosks have no service account, so their trust domains are listed.
anchor: /v2/cluster-providers/edge/clusters/dc
spec:
  network: dc
  trustDomain: shop-0.example
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}]
---
anchor: /v2/cluster-providers/edge/clusters/a
metadata: {labels: {tier: shop}}
spec: {trustDomain: shop-1.example, meshCA: hub}
---
anchor: /v2/cluster-providers/edge/clusters/b
metadata: {labels: {tier: shop}}
spec: {trustDomain: shop-2.example, meshCA: hub}
---
anchor: /v2/cluster-providers/edge/clusters/c
metadata: {labels: {tier: shop}}
spec: {trustDomain: shop-3.example, meshCA: hub}
---
anchor: /v2/cluster-providers/edge/clusters/d
metadata: {labels: {tier: shop}}
spec: {trustDomain: shop-4.example, meshCA: hub}
---
anchor: /v2/cluster-providers/edge/clusters/e
metadata: {labels: {tier: shop}}
spec: {trustDomain: shop-5.example, meshCA: hub}
---
anchor: /v2/cluster-providers/edge/clusters/f
metadata: {labels: {tier: shop}}
spec: {trustDomain: shop-6.example, meshCA: hub}
---
anchor: /v2/cluster-providers/edge/clusters/g
metadata: {labels: {tier: shop}}
spec: {trustDomain: shop-7.example, meshCA: hub}
---
anchor: /v2/cluster-providers/edge/clusters/h
metadata: {labels: {tier: shop}}
spec: {trustDomain: shop-8.example, meshCA: hub}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: catalog
      clusters: [{clusterProvider: edge, cluster: dc}]
    - app: till
      selector: {matchLabels: {tier: shop}}
      clusters: [{clusterProvider: edge, cluster: dc}]
    - app: kiosk
      selector: {matchLabels: {tier: shop}}
---
anchor: /v2/projects/shop/groups/prod/services/catalog
spec: {app: catalog, labels: {app: catalog}, serviceName: catalog, port: 8080, protocol: HTTP}
---
anchor: /v2/projects/shop/groups/prod/services/catalog/clients/till
spec: {app: till, labels: {app: till}, serviceAccount: till, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/catalog/clients/till/access-points/never
spec: {action: DENY, url: [/admin], access: ["*"]}
---
anchor: /v2/projects/shop/groups/prod/services/catalog/clients/kiosk
spec: {app: kiosk, labels: {app: kiosk}, namespaces: [kiosks], cidrs: []}
