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
  apps: {reviews: {labels: {app: reviews}, serviceAccount: "*"}, web: {labels: {app: web}}}
  placements: [{apps: [reviews, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  port: 80
  protocol: HTTP
  clients:
  - name: web
    allow:
    - methods: [GET]
      paths: [/beta/*]
      when: [{key: "request.headers[x-beta]", values: [yes-please]}, {key: source.ip, notValues: [10.9.0.0/16]}]
    - GET /public/*
    deny:
    - {when: [{key: remote.ip, values: [203.0.113.0/24]}]}
    - {paths: [/admin/*], when: [{key: request.auth.principal, notValues: ["*"]}]}
