# The example fleet, with calls in both directions and within each cluster.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: { name: shop-1, labels: { tier: shop } }
spec:
  region: eu-north
  zone: eu-north-1
  gateways: [{ name: eastwestgateway, role: eastwest, addresses: [192.0.2.10], ports: { tls: 30443 } }]
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: { name: shop-2, labels: { tier: shop } }
spec:
  region: eu-north
  zone: eu-north-2
  gateways: [{ name: eastwestgateway, role: eastwest, addresses: [198.51.100.10] }]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: { name: prod, project: shop }
spec:
  apps:
    catalog: { labels: { app: catalog } }
    till: { labels: { app: till } }
    kiosk: { labels: { app: kiosk } }
    stock: { labels: { app: stock } }
    frontend: { labels: { app: frontend } }
    report: { labels: { app: report } } # a CronJob, which one stage places
  placements:
    - { apps: [catalog, till, kiosk], clusters: [shop-1] }
    - { apps: [stock, frontend], clusters: [shop-2] }
---
apiVersion: meshwright.io/v1
kind: Service
metadata: { name: catalog, project: shop, group: prod }
spec:
  port: 8080
  protocol: HTTP
  targetPort: 8080
  clients:
    - { name: frontend, allow: [GET /items] }
    - { name: till, allow: [GET /items, GET /prices] }
---
apiVersion: meshwright.io/v1
kind: Service
metadata: { name: till, project: shop, group: prod }
spec:
  port: 8080
  protocol: HTTP
  targetPort: 8080
  clients: [{ name: kiosk, allow: [GET /items] }]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: { name: stock, project: shop, group: prod }
spec:
  port: 8080
  protocol: HTTP
  targetPort: 8080
  clients: [{ name: till }, { name: frontend, allow: [GET /items] }]
