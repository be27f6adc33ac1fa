anchor: /v2/cluster-providers/edge/clusters/shop-1
spec: {region: eu, zone: z1, gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}, {name: ingressgateway, role: ingress, addresses: [203.0.113.10]}, {name: istio-egressgateway, role: egress}]}
---
anchor: /v2/cluster-providers/edge/clusters/shop-2
spec: {region: eu, zone: z2, gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}, {name: ingressgateway, role: ingress, addresses: [203.0.113.20]}, {name: istio-egressgateway, role: egress}]}
---
anchor: /v2/cluster-providers/edge/clusters/shop-3
spec: {region: eu, zone: z3, gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.30]}, {name: ingressgateway, role: ingress, addresses: [203.0.113.30]}, {name: istio-egressgateway, role: egress}]}
---
anchor: /v2/projects/shop/groups/prod
spec: {namespace: shop, placements: [{app: frontend, clusters: [{clusterProvider: edge, cluster: shop-1}, {clusterProvider: edge, cluster: shop-2}, {clusterProvider: edge, cluster: shop-3}]}, {app: catalog, clusters: [{clusterProvider: edge, cluster: shop-1}, {clusterProvider: edge, cluster: shop-2}]}, {app: cart, clusters: [{clusterProvider: edge, cluster: shop-2}]}, {app: orders, clusters: [{clusterProvider: edge, cluster: shop-2}]}, {app: payments, clusters: [{clusterProvider: edge, cluster: shop-3}]}, {app: database, clusters: [{clusterProvider: edge, cluster: shop-2}]}, {app: reports, clusters: [{clusterProvider: edge, cluster: shop-1}]}], serviceAccounts: {frontend: frontend, catalog: catalog, cart: cart, orders: orders, payments: payments, database: database, reports: reports}}
---
anchor: /v2/projects/shop/groups/prod/services/frontend
spec: {app: frontend, labels: {app: frontend}, serviceName: frontend, port: 80, protocol: HTTP, externalSupport: true, externalName: shop.example.com, authorization: open}
---
anchor: /v2/projects/shop/groups/prod/services/catalog
spec: {app: catalog, labels: {app: catalog}, serviceName: catalog, port: 8080, protocol: HTTP}
---
anchor: /v2/projects/shop/groups/prod/services/catalog/clients/frontend
spec: {app: frontend, labels: {app: frontend}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/catalog/clients/frontend/access-points/ap0
spec: {action: ALLOW, url: ["/items/*"], access: [GET]}
---
anchor: /v2/projects/shop/groups/prod/services/cart
spec: {app: cart, labels: {app: cart}, serviceName: cart, port: 8080, protocol: HTTP}
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/frontend
spec: {app: frontend, labels: {app: frontend}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/frontend/access-points/ap0
spec: {action: ALLOW, url: ["/cart/*"], access: [GET, POST]}
---
anchor: /v2/projects/shop/groups/prod/services/orders
spec: {app: orders, labels: {app: orders}, serviceName: orders, port: 8080, protocol: HTTP}
---
anchor: /v2/projects/shop/groups/prod/services/orders/clients/cart
spec: {app: cart, labels: {app: cart}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/orders/clients/cart/access-points/ap0
spec: {action: ALLOW, url: ["/orders"], access: [POST]}
---
anchor: /v2/projects/shop/groups/prod/services/orders/clients/frontend
spec: {app: frontend, labels: {app: frontend}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/orders/clients/frontend/access-points/ap0
spec: {action: ALLOW, url: ["/orders/*"], access: [GET]}
---
anchor: /v2/projects/shop/groups/prod/services/payments
spec: {app: payments, labels: {app: payments}, serviceName: payments, port: 9090, protocol: GRPC}
---
anchor: /v2/projects/shop/groups/prod/services/payments/clients/orders
spec: {app: orders, labels: {app: orders}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/payments/clients/orders/access-points/ap0
spec: {action: ALLOW, url: ["/pay.v1.Payments/Charge"], access: [POST]}
---
anchor: /v2/projects/shop/groups/prod/services/database
spec: {app: database, labels: {app: database}, serviceName: database, port: 5432, protocol: TCP}
---
anchor: /v2/projects/shop/groups/prod/services/database/clients/orders
spec: {app: orders, labels: {app: orders}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/database/clients/catalog
spec: {app: catalog, labels: {app: catalog}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/database/clients/reports
spec: {app: reports, labels: {app: reports}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/external-services/bank
spec: {app: payments, externalServiceName: api.bank.example, port: 443, protocol: TLS, egressGateway: true}
