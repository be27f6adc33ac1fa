apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  network: net-a
  region: eu
  zone: eu-a
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: batch, project: shop}
spec:
  apps: {job: {labels: {app: job}}}
  placements: [{apps: [job], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  sidecarScope: true
  apps: {catalog: {labels: {app: catalog}, serviceAccount: "*"}}
  placements: [{apps: [web, catalog], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: tools, project: shop}
spec:
  namespace: tools
  apps: {probe: {labels: {app: probe}}, metrics: {labels: {app: metrics}, serviceAccount: "*"}}
  placements: [{apps: [probe, metrics], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: shop, group: prod}
spec:
  port: 80
  protocol: HTTP
  clients:
  - {name: job, group: batch}
  - {name: probe, group: tools}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: metrics, project: shop, group: tools}
spec:
  port: 80
  protocol: HTTP
  clients: [{name: probe, namespaces: [shop]}]
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: mail, project: shop, group: tools}
spec:
  clusters: [a]
  resource:
    apiVersion: networking.istio.io/v1
    kind: ServiceEntry
    metadata: {name: mail, namespace: shop}
    spec: {hosts: [mail.example.com], resolution: DNS, ports: [{number: 25, name: smtp, protocol: TCP}]}
