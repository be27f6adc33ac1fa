apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: planned, role: ingress}, {name: ingress, role: ingress, addresses: [192.0.2.11, 192.0.2.12]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {dns: {labels: {app: dns}, serviceAccount: "*"}, web: {labels: {app: web}, serviceAccount: "*"}}
  placements:
  - {apps: [dns], clusters: [a]}
  - {apps: [web], clusters: [a, b]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: dns, project: shop, group: prod}
spec:
  ports:
  - {port: 53, protocol: UDP, targetPort: 5353}
  - {port: 53, protocol: TCP, targetPort: 5353}
  mesh: none
  authorization: open
  clients: [web]
