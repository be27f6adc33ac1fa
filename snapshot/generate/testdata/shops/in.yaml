# A chain of shops, which states no scope. Tills call the printer and the stock of their own shop, and the
# services of both data centers. shop-3 has no gateway, and gets the same objects as the other shops.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: dc-1, labels: {tier: dc}}
spec:
  network: dc-1
  region: north
  configSourceHosts: [dc-1.edge.example]
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [203.0.113.1]}]
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: dc-2, labels: {tier: dc}}
spec:
  network: dc-2
  region: south
  configSourceHosts: [dc-2.edge.example]
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [203.0.113.2]}]
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: shop-1, labels: {tier: shop, ring: canary}}
spec:
  network: shop-1
  region: south
  configSourceHosts: [shop-1.edge.example]
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.1]}]
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: shop-2, labels: {tier: shop, ring: canary}}
spec:
  network: shop-2
  region: east
  configSourceHosts: [shop-2.edge.example]
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.2]}]
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: shop-3, labels: {tier: shop, ring: canary}}
spec: {network: shop-3, region: west, configSourceHosts: [shop-3.edge.example]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: retail}
spec:
  namespace: shop
  apps:
    till: {labels: {app: till}}
    stock: {labels: {app: stock}, serviceAccount: "*"}
    printer: {labels: {app: printer}, serviceAccount: "*"}
    kiosk: {labels: {app: kiosk}}
    catalog: {labels: {app: catalog}, serviceAccount: "*"}
    prices: {labels: {app: prices}, serviceAccount: "*"}
    orders: {labels: {app: orders}, serviceAccount: "*"}
    loyalty: {labels: {app: loyalty}, serviceAccount: "*"}
    payments: {labels: {app: payments}, serviceAccount: "*"}
    reports: {labels: {app: reports}, serviceAccount: "*"}
  placements:
  - {apps: [till, stock, printer, kiosk], selector: {tier: shop}}
  - {apps: [catalog, prices, orders, loyalty, payments, reports], selector: {tier: dc}}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: stock, project: retail, group: prod}
spec:
  port: 8080
  protocol: HTTP
  clients: [till, kiosk]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: printer, project: retail, group: prod}
spec:
  port: 8080
  protocol: HTTP
  clients: [till]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: retail, group: prod}
spec:
  port: 8080
  protocol: HTTP
  clients:
  - till
  - {name: kiosk, allow: [GET /items, GET /items/*]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: prices, project: retail, group: prod}
spec:
  port: 8080
  protocol: HTTP
  clients: [till]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: orders, project: retail, group: prod}
spec:
  port: 8080
  protocol: HTTP
  clients:
  - till
  - {name: reports, serviceAccount: reports}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: loyalty, project: retail, group: prod}
spec:
  port: 8080
  protocol: HTTP
  clients: [till]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: payments, project: retail, group: prod}
spec:
  port: 8080
  protocol: HTTP
  clients: [{name: orders, serviceAccount: orders}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reports, project: retail, group: prod}
spec:
  port: 8080
  protocol: HTTP
  clients: [{name: orders, serviceAccount: orders}]
