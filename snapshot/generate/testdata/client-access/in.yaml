# The access of a client overrides the default that follows from its rules.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: ingress, role: ingress, addresses: [203.0.113.1]}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {server: {labels: {app: cart}, serviceAccount: "*"}}
  placements: [{apps: [server, web], clusters: [a]}]
---
# No client has cidrs, so nobody outside the mesh may call.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: cart, project: shop, group: prod}
spec:
  app: server
  port: 80
  targetPort: 80
  protocol: HTTP
  expose: {hosts: [cart.example.com]}
  outsideCallers: cidrs
  clients:
  - {name: nothing, app: web, labels: {app: nothing}, serviceAccount: nothing, allow: []}
  - name: everything
    app: web
    labels: {app: everything}
    serviceAccount: everything
    emco: {access: all, ignoredRules: [{name: read, methods: [GET], paths: [/items/*]}]}
