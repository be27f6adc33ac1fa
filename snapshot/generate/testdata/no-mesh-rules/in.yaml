apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps:
    shop: {labels: {app: shop}, serviceAccount: "*"}
    web: {labels: {app: web}}
    admin: {labels: {app: admin}, serviceAccount: "*"}
    report: {labels: {app: report}}
    guest: {labels: {app: guest}, serviceAccount: "*"}
    blind: {labels: {app: blind}, serviceAccount: "*"}
  placements: [{apps: [shop, web, admin, report, guest, blind], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: shop, project: shop, group: prod}
spec:
  ports:
  - {port: 80, protocol: HTTP, targetPort: 8080}
  - {name: admin, port: 81, protocol: HTTP}
  - {name: metrics, port: 82, protocol: HTTP}
  mesh: none
  clients:
  - {name: admin, allow: ["* *"]}
  - {name: blind, allow: [{name: pages, methods: [GET], paths: [/pages/*]}]}
  - guest
  - {name: report, namespaces: [office], cidrs: [10.1.0.0/16], deny: [{ports: [81]}]}
  - name: web
    cidrs: [10.0.0.0/8]
    allow: [{name: pages, methods: [GET], paths: [/pages/*], ports: [80]}, {name: rest, ports: [81, 82, 9999]}]
    deny: [{name: no-metrics, paths: [/metrics], ports: [82]}]
