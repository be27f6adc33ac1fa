apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.10]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec: {gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.20, "2001:db8::20"]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: c}
spec: {gateways: [{name: eastwest, role: eastwest, addresses: ["2001:db8::30"]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: four}
spec: {ipFamilies: [IPv4]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: six}
spec: {ipFamilies: [IPv6]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: shown}
spec: {gateways: [{name: eastwest, role: eastwest, addresses: ["2001:db8::40"]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: unknown}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {reviews: {labels: {app: reviews}, serviceAccount: "*"}, web: {labels: {app: web}, serviceAccount: "*"}}
  placements:
  - {apps: [reviews], clusters: [a, b, c]}
  - {apps: [web], clusters: [four, six, shown, unknown]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  port: 9080
  protocol: HTTP
  clients: [web]
