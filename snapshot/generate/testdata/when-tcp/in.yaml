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
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps:
    reviews: {labels: {app: reviews}, serviceAccount: "*"}
    net: {labels: {app: net}}
    head: {labels: {app: head}}
    deny-head: {labels: {app: deny-head}}
  placements: [{apps: [reviews, net, head, deny-head], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  port: 5432
  protocol: TCP
  clients:
  - {name: net, allow: [{name: a, ports: [5432], when: [{key: source.ip, values: [10.1.0.0/16]}]}]}
  - {name: head, allow: [{name: a, ports: [5432], when: [{key: "request.headers[x]", values: [yes-please]}]}]}
  - name: deny-head
    deny:
    - {name: d, when: [{key: "request.headers[x]", values: [yes-please]}, {key: connection.sni, values: [a.example]}]}
