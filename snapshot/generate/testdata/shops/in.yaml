# A chain of shops, which states no scope. Tills call the printer and the stock of their own shop, and the
# services of both data centers. shop-3 has no gateway, and gets the same objects as the other shops.
anchor: /v2/cluster-providers/edge/clusters/dc-1
metadata:
  labels: {tier: dc}
spec:
  network: dc-1
  region: north
  authorities: [dc-1.edge.example]
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [203.0.113.1]}
---
anchor: /v2/cluster-providers/edge/clusters/dc-2
metadata:
  labels: {tier: dc}
spec:
  network: dc-2
  region: south
  authorities: [dc-2.edge.example]
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [203.0.113.2]}
---
anchor: /v2/cluster-providers/edge/clusters/shop-1
metadata:
  labels: {tier: shop, ring: canary}
spec:
  network: shop-1
  region: south
  authorities: [shop-1.edge.example]
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.1]}
---
anchor: /v2/cluster-providers/edge/clusters/shop-2
metadata:
  labels: {tier: shop, ring: canary}
spec:
  network: shop-2
  region: east
  authorities: [shop-2.edge.example]
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.2]}
---
anchor: /v2/cluster-providers/edge/clusters/shop-3
metadata:
  labels: {tier: shop, ring: canary}
spec:
  network: shop-3
  region: west
  authorities: [shop-3.edge.example]
---
anchor: /v2/projects/retail/groups/prod
spec:
  namespace: shop
  placements:
    - {app: till, selector: {matchLabels: {tier: shop}}}
    - {app: stock, selector: {matchLabels: {tier: shop}}}
    - {app: printer, selector: {matchLabels: {tier: shop}}}
    - {app: kiosk, selector: {matchLabels: {tier: shop}}}
    - {app: catalog, selector: {matchLabels: {tier: dc}}}
    - {app: prices, selector: {matchLabels: {tier: dc}}}
    - {app: orders, selector: {matchLabels: {tier: dc}}}
    - {app: loyalty, selector: {matchLabels: {tier: dc}}}
    - {app: payments, selector: {matchLabels: {tier: dc}}}
    - {app: reports, selector: {matchLabels: {tier: dc}}}
---
anchor: /v2/projects/retail/groups/prod/services/stock
spec:
  app: stock
  labels: {app: stock}
  serviceName: stock
  port: 8080
  protocol: HTTP
---
anchor: /v2/projects/retail/groups/prod/services/stock/clients/till
spec:
  app: till
  labels: {app: till}
  serviceAccount: till
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/retail/groups/prod/services/stock/clients/kiosk
spec:
  app: kiosk
  labels: {app: kiosk}
  serviceAccount: kiosk
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/retail/groups/prod/services/printer
spec:
  app: printer
  labels: {app: printer}
  serviceName: printer
  port: 8080
  protocol: HTTP
---
anchor: /v2/projects/retail/groups/prod/services/printer/clients/till
spec:
  app: till
  labels: {app: till}
  serviceAccount: till
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/retail/groups/prod/services/catalog
spec:
  app: catalog
  labels: {app: catalog}
  serviceName: catalog
  port: 8080
  protocol: HTTP
---
anchor: /v2/projects/retail/groups/prod/services/catalog/clients/till
spec:
  app: till
  labels: {app: till}
  serviceAccount: till
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/retail/groups/prod/services/catalog/clients/kiosk
spec:
  app: kiosk
  labels: {app: kiosk}
  serviceAccount: kiosk
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/retail/groups/prod/services/prices
spec:
  app: prices
  labels: {app: prices}
  serviceName: prices
  port: 8080
  protocol: HTTP
---
anchor: /v2/projects/retail/groups/prod/services/prices/clients/till
spec:
  app: till
  labels: {app: till}
  serviceAccount: till
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/retail/groups/prod/services/orders
spec:
  app: orders
  labels: {app: orders}
  serviceName: orders
  port: 8080
  protocol: HTTP
---
anchor: /v2/projects/retail/groups/prod/services/orders/clients/till
spec:
  app: till
  labels: {app: till}
  serviceAccount: till
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/retail/groups/prod/services/orders/clients/reports
spec:
  app: reports
  labels: {app: reports}
  serviceAccount: reports
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/retail/groups/prod/services/loyalty
spec:
  app: loyalty
  labels: {app: loyalty}
  serviceName: loyalty
  port: 8080
  protocol: HTTP
---
anchor: /v2/projects/retail/groups/prod/services/loyalty/clients/till
spec:
  app: till
  labels: {app: till}
  serviceAccount: till
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/retail/groups/prod/services/payments
spec:
  app: payments
  labels: {app: payments}
  serviceName: payments
  port: 8080
  protocol: HTTP
---
anchor: /v2/projects/retail/groups/prod/services/payments/clients/orders
spec:
  app: orders
  labels: {app: orders}
  serviceAccount: orders
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/retail/groups/prod/services/reports
spec:
  app: reports
  labels: {app: reports}
  serviceName: reports
  port: 8080
  protocol: HTTP
---
anchor: /v2/projects/retail/groups/prod/services/reports/clients/orders
spec:
  app: orders
  labels: {app: orders}
  serviceAccount: orders
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/retail/groups/prod/services/catalog/clients/kiosk/access-points/read
spec:
  action: ALLOW
  url: [/items, "/items/*"]
  access: [GET]
