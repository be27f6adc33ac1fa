apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: ingress, role: ingress, addresses: [gw.a.example.com]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec: {gateways: [{name: ingress, role: ingress, addresses: [192.0.2.21, "2001:db8::21"]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: c}
spec: {gateways: [{name: ingress, role: ingress, addresses: ["2001:db8::31"]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: d}
spec: {ipFamilies: [IPv4, IPv6]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: e}
spec: {ipFamilies: [IPv6]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: f}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {db: {labels: {app: db}, serviceAccount: "*"}, web: {labels: {app: web}}}
  placements:
  - {apps: [db], clusters: [a, b, c, f]}
  - {apps: [web], clusters: [d, e]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db, project: shop, group: prod}
spec:
  port: 5432
  mesh: none
  headless: true
  clients: [{name: web, cidrs: [198.51.100.0/24]}]
