# Each data plane calls each other one across clusters, and within cluster a.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {dataPlane: ambient}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: c}
spec: {dataPlane: sidecar, gateways: [{name: gateway, role: eastwest, addresses: [192.0.2.3]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: d, labels: {tier: web}}
spec: {dataPlane: sidecar, gateways: [{name: gateway, role: eastwest, addresses: [192.0.2.4]}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {cart: {labels: {app: cart}, serviceAccount: "*"}, web: {labels: {app: web}}, old: {labels: {app: old}}}
  placements:
  - {apps: [cart], clusters: [a, c]}
  - {apps: [web], selector: {tier: web}}
  - {apps: [old], clusters: [a], dataPlane: sidecar}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: cart, project: shop, group: prod}
spec:
  port: 80
  targetPort: 80
  protocol: HTTP
  scope: fleet
  clients:
  - {name: web, allow: [GET *]}
  - {name: old, allow: [GET *]}
  routes: [{name: retry, retries: {attempts: 3}}]
---
# An ambient cluster is added after the intents were written. Its client gets no objects.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b, labels: {tier: web}}
spec: {dataPlane: ambient}
