# The hash chooses among the pods on a. The client on b sees only a gateway, and the write says so.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  network: net-a
  region: eu
  zone: eu-1
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}]
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec:
  network: net-b
  region: eu
  zone: eu-2
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {cart: {labels: {app: cart}}, web: {labels: {app: web}}}
  placements:
  - {apps: [cart], clusters: [a]}
  - {apps: [web], clusters: [a, b]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: cart, project: shop, group: prod}
spec:
  port: 80
  protocol: HTTP
  trafficPolicy:
    loadBalancing: {consistentHash: {httpHeader: x-user}}
    tcpKeepalive: {time: 1m, probes: 5}
    idleTimeout: 8h
  clients: [web]
