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
    db: {labels: {app: db}, serviceAccount: "*"}
    web: {labels: {app: web}}
    job: {labels: {app: job}}
    odd: {labels: {app: odd}}
    ban: {labels: {app: ban}}
  placements: [{apps: [db, web, job, odd, ban], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db, project: shop, group: prod}
spec:
  ports:
  - {port: 5432, protocol: TCP}
  - {name: tcp-admin, port: 5433, protocol: TCP, targetPort: 15433}
  clients:
  - {name: web, allow: [{ports: [5433]}]}
  - {name: job, allow: [{name: limited, methods: [GET], paths: [/x]}]}
  - {name: odd, allow: [{name: limited, methods: [GET], paths: [/x], ports: [5432]}]}
  - {name: ban, deny: [{name: limited, methods: [GET], paths: [/x]}]}
