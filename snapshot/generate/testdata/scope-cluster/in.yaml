# The till on b reaches neither service. The kiosk runs only there, so a admits neither its identity nor its addresses.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  network: a
  trustDomain: a.example
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.1]}
  - {name: ingressgateway, role: ingress, addresses: [198.51.100.1]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec: {network: b, trustDomain: b.example, gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.2]}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: retail}
spec:
  namespace: shop
  sidecarScope: true
  apps:
    printer: {labels: {app: printer}}
    scale: {labels: {app: scale}}
    till: {labels: {app: till}}
    kiosk: {labels: {app: kiosk}}
  placements:
  - {apps: [printer, scale], clusters: [a]}
  - {apps: [till], clusters: [a, b]}
  - {apps: [kiosk], clusters: [b]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: printer, project: retail, group: prod}
spec:
  port: 8080
  targetPort: 8080
  protocol: HTTP
  scope: cluster
  clients: [till, kiosk]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: scale, project: retail, group: prod}
spec:
  port: 8080
  targetPort: 8080
  protocol: HTTP
  scope: cluster
  mesh: none
  clients:
  - till
  - {name: kiosk, cidrs: [10.2.0.0/16]}
