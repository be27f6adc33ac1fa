apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {ipFamilies: [IPv4, IPv6], gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.10, "2001:db8::10"]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec: {ipFamilies: [IPv6, IPv4]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: c}
spec: {gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.30, "2001:db8::30"]}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {reviews: {labels: {app: reviews}, serviceAccount: "*"}, web: {labels: {app: web}, serviceAccount: "*"}}
  placements:
  - {apps: [reviews], clusters: [a]}
  - {apps: [web], clusters: [b, c]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  ports:
  - {port: 9080, protocol: HTTP}
  - {name: raw, port: 7000, protocol: TCP}
  clients: [web]
