apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  network: net-a
  region: eu
  zone: eu-1
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}
  - {name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [203.0.113.10]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec:
  network: net-b
  region: us
  zone: us-1
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps:
    dns: {labels: {app: dns}, serviceAccount: "*"}
    front: {labels: {app: front}, serviceAccount: "*"}
    job: {labels: {app: job}, serviceAccount: "*"}
  placements:
  - {apps: [dns], clusters: [a]}
  - {apps: [front], clusters: [b]}
  - {apps: [job], clusters: [a]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: tcp, project: shop, group: prod}
spec:
  app: dns
  serviceName: dns
  port: 53
  targetPort: 5353
  mesh: none
  clients: [front]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: udp, project: shop, group: prod}
spec:
  app: dns
  serviceName: dns
  port: 53
  protocol: UDP
  targetPort: 5353
  mesh: none
  clients: [job]
