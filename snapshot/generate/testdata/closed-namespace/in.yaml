# A closed namespace gets one policy that allows nothing. No service gets a policy that allows all calls.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b, labels: {press: local}}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  namespace: shop
  undeclared: deny
  apps: {cart: {labels: {app: cart}}}
  placements: [{apps: [cart, web], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: cart, project: shop, group: prod}
spec: {port: 80, targetPort: 8080, protocol: HTTP, openPorts: [9090], clients: [web]}
---
# This neighbor's open service works on cluster b.
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: press, project: shop}
spec:
  namespace: shop
  apps: {news: {labels: {app: news}}}
  placements: [{apps: [news], selector: {press: local}}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: news, project: shop, group: press}
spec: {port: 80, targetPort: 8080, protocol: HTTP, authorization: open}
---
# A label brings it to cluster a, where it is shut off.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a, labels: {press: local}}
