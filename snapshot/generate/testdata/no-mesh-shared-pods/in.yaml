apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {dns: {labels: {app: dns}, serviceAccount: "*"}, web: {labels: {app: web}, serviceAccount: "*"}}
  placements: [{apps: [dns, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: quiet, project: shop, group: prod}
spec: {app: dns, port: 7000, mesh: none}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: dns, project: shop, group: prod}
spec:
  port: 53
  targetPort: 5353
  clients: [web]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: udp, project: shop, group: prod}
spec:
  app: dns
  serviceName: dns-udp
  port: 53
  targetPort: 5353
  protocol: UDP
  mesh: none
  clients: [web]
