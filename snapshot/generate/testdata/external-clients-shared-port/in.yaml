# Two intents expose the same port of the pods, and one limits its callers. The other one must not
# be a way around that.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: in, role: ingress, namespace: edge, addresses: [198.51.100.1]}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {web: {labels: {app: api}, serviceAccount: "*"}}
  placements: [{apps: [web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: prod}
spec:
  app: web
  port: 8080
  protocol: HTTP
  expose: {hosts: [api.example.com]}
  clients: [{name: office, labels: {app: office}, cidrs: [203.0.113.0/24]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api-public, project: shop, group: prod}
spec: {app: web, serviceName: api, port: 8080, protocol: HTTP, expose: {hosts: [public.example.com]}}
