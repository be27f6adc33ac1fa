apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10], ports: {tls: 32001}}
  - {name: istio-ingressgateway, role: ingress, addresses: [192.0.2.10], ports: {http: 30080, https: 32443}}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec:
  istio: {version: 1.30.0}
  gateways: [{name: istio-ingressgateway, role: ingress, addresses: [192.0.2.20], ports: {http: 30080, https: 32443}}]
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  gatewayApi: true
  apps: {stock: {labels: {app: stock}, serviceAccount: "*"}, web: {labels: {app: web}, serviceAccount: "*"}}
  placements:
  - {apps: [stock], clusters: [a]}
  - {apps: [web], clusters: [a, b]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: prod}
spec:
  ports:
  - {port: 80, protocol: HTTP}
  - {name: tls, port: 8443, protocol: TLS}
  expose: {hosts: [web.example.com]}
  clients: [web]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: stock, project: shop, group: prod}
spec:
  port: 80
  protocol: HTTP
  clients: [web]
