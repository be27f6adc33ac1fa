# An Istio resource routes the Kubernetes name, so no generated route does.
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
  - {apps: [cart], clusters: [a, b]}
  - {apps: [web], clusters: [a]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: cart, project: shop, group: prod}
spec:
  port: 80
  targetPort: 80
  protocol: HTTP
  scope: fleet
  clients: [web]
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: cart, project: shop, group: prod}
spec:
  clusters: [a]
  resource:
    apiVersion: networking.istio.io/v1
    kind: VirtualService
    metadata: {name: cart}
    spec: {hosts: [cart], http: [{timeout: 5s, route: [{destination: {host: cart}}]}]}
