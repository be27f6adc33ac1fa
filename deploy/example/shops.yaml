# An example with a data center and three shops, which docs/tutorial/shops.md explains. shop-3
# is behind NAT, and has no gateway.
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata:
  name: center
  labels: {tier: dc}
spec:
  network: center
  region: north
  trustDomain: center.example
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [203.0.113.1]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata:
  name: shop-1
  labels: {tier: shop}
spec:
  network: shop-1
  region: north
  trustDomain: shop-1.shops.example
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.1]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata:
  name: shop-2
  labels: {tier: shop}
spec:
  network: shop-2
  region: north
  trustDomain: shop-2.shops.example
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.2]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata:
  name: shop-3
  labels: {tier: shop}
spec:
  network: shop-3
  region: south
  trustDomain: shop-3.shops.example
---
# A new cluster with the label tier=shop automatically receives the configuration for the shop apps.
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: retail}
spec:
  namespace: shop
  apps:
    till: {labels: {app: till}}
    printer: {labels: {app: printer}}
    stock: {labels: {app: stock}}
    prices: {labels: {app: prices}}
    office: {labels: {app: office}}
  placements:
  - {apps: [till, printer, stock], selector: {tier: shop}}
  - {apps: [prices, office], selector: {tier: dc}}
---
# Each till calls the printer in its own shop.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: printer, project: retail, group: prod}
spec: {port: 8080, protocol: HTTP, targetPort: 8080, clients: [till]}
---
# Each till also calls the stock service in its own shop.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: stock, project: retail, group: prod}
spec: {port: 8080, protocol: HTTP, targetPort: 8080, clients: [till]}
---
# This service doesn't run in the shops, so tills call the instance in the data center.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: prices, project: retail, group: prod}
spec: {port: 8080, protocol: HTTP, targetPort: 8080, clients: [till]}
