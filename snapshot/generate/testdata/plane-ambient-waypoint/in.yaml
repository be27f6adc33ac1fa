# The intents of plane-sidecar in ambient mode, where they need a waypoint.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  dataPlane: ambient
  region: eu
  zone: a
  dns: {provider: external-dns, zone: example.com}
  gateways: [{name: ingress, role: ingress, addresses: [203.0.113.1]}, {name: egress, role: egress}]
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: c}
spec: {dataPlane: ambient, region: eu, zone: c}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {near: {labels: {app: near}}, far: {labels: {app: far}}, spread: {labels: {app: spread}}}
  placements:
  - {apps: [server, near, far], clusters: [a]}
  - {apps: [spread], clusters: [a, c]}
---
# Client and server in the same cluster.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: local, project: shop, group: prod}
spec:
  app: server
  labels: {app: local}
  port: 80
  targetPort: 8080
  protocol: HTTP
  trafficPolicy: {loadBalancing: {type: RANDOM}}
  clients: [near]
  routes:
  - name: canary
    match: [{path: {prefix: /new}}]
    split: [{weight: 90, version: {labels: {version: v1}}}, {weight: 10, version: {labels: {version: v2}}}]
---
# Client rules.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: remote, project: shop, group: prod}
spec:
  app: server
  labels: {app: remote}
  port: 80
  targetPort: 8080
  protocol: HTTP
  clients: [{name: far, allow: [{methods: [GET], paths: [/items/*], ports: [80]}], deny: ["* /items/secret"]}]
---
# A TCP server on several clusters.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: spread, project: shop, group: prod}
spec:
  port: 80
  targetPort: 8080
  trafficPolicy: {loadBalancing: {type: RANDOM}}
  clients: [far]
---
# External clients, and DNS.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: public, project: shop, group: prod}
spec:
  app: server
  labels: {app: public}
  port: 80
  targetPort: 8080
  protocol: HTTP
  expose: {hosts: [shop.example.com]}
  jwt: [{issuer: "https://id.example.com", jwksUri: "https://id.example.com/keys"}]
  clients: [near]
---
# Mutual TLS is optional.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: plain, project: shop, group: prod}
spec:
  app: server
  labels: {app: plain}
  port: 80
  targetPort: 8080
  protocol: HTTP
  tlsMode: DISABLE
  authorization: open
  trafficPolicy: {loadBalancing: {type: RANDOM}}
  clients: [near]
---
# Headless.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: headless, project: shop, group: prod}
spec:
  app: server
  labels: {app: headless}
  port: 80
  targetPort: 8080
  protocol: HTTP
  headless: true
  trafficPolicy: {loadBalancing: {type: RANDOM}}
  clients: [far]
---
# No mesh.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: legacy, project: shop, group: prod}
spec:
  app: server
  labels: {app: legacy}
  port: 80
  targetPort: 8080
  protocol: HTTP
  mesh: none
  clients: [near]
---
# Any other Istio object.
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: filter, project: shop, group: prod}
spec:
  clusters: [a]
  resource: {apiVersion: networking.istio.io/v1alpha3, kind: EnvoyFilter, metadata: {name: filter}, spec: {priority: 1}}
