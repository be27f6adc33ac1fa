apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  network: net-a
  region: eu
  zone: eu-a
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}]
  istio: {revision: canary}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec:
  network: net-b
  region: eu
  zone: eu-b
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: first, project: shop}
spec:
  placements: [{apps: [web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: second, project: shop}
spec:
  placements: [{apps: [catalog], clusters: [a, b]}]
