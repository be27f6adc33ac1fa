# The cluster has a custom domain, and the global name is the host that other clusters request from its
# east-west gateway. The gateway runs in the service's namespace, so it shares the global name's objects.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  dataPlane: mixed
  clusterDomain: k8s.local
  gateways: [{name: eastwest, role: eastwest, namespace: shop, addresses: [192.0.2.1]}]
---
# Here the gateway runs in another namespace, and has its own DestinationRule.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec: {dataPlane: mixed, clusterDomain: k8s.local, gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.2]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: c}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {cart: {labels: {app: cart}}, web: {labels: {app: web}}}
  placements:
  - {apps: [cart], clusters: [a, b]}
  - {apps: [web], clusters: [c]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: cart, project: shop, group: prod}
spec:
  port: 80
  targetPort: 8080
  protocol: HTTP
  globalName: cart.shop.svc.cluster.local
  trafficPolicy: {loadBalancing: {type: RANDOM}}
  clients: [web]
