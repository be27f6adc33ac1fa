# A pattern admits and denies the tills of the shops. It also matches the data center, whose own tills
# have a rule of their own. The kiosks have no service account, so their trust domains are listed.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: dc}
spec:
  network: dc
  trustDomain: shop-0.example
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}]
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a, labels: {tier: shop}}
spec: {trustDomain: shop-1.example, meshCA: hub}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b, labels: {tier: shop}}
spec: {trustDomain: shop-2.example, meshCA: hub}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: c, labels: {tier: shop}}
spec: {trustDomain: shop-3.example, meshCA: hub}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: d, labels: {tier: shop}}
spec: {trustDomain: shop-4.example, meshCA: hub}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: e, labels: {tier: shop}}
spec: {trustDomain: shop-5.example, meshCA: hub}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: f, labels: {tier: shop}}
spec: {trustDomain: shop-6.example, meshCA: hub}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: g, labels: {tier: shop}}
spec: {trustDomain: shop-7.example, meshCA: hub}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: h, labels: {tier: shop}}
spec: {trustDomain: shop-8.example, meshCA: hub}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps:
    catalog: {labels: {app: catalog}, serviceAccount: "*"}
    till: {labels: {app: till}}
    kiosk: {labels: {app: kiosk}, serviceAccount: "*"}
  placements:
  - {apps: [catalog], clusters: [dc]}
  - {apps: [till], clusters: [dc], selector: {tier: shop}}
  - {apps: [kiosk], selector: {tier: shop}}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: shop, group: prod}
spec:
  port: 8080
  protocol: HTTP
  clients:
  - {name: till, deny: ["* /admin"]}
  - {name: kiosk, namespaces: [kiosks]}
