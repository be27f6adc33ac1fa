# One intent of each sort with sidecars, to compare with the other cases plane-*.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  dataPlane: sidecar
  region: eu
  zone: a
  dns: {provider: external-dns, zone: example.com}
  gateways:
  - {name: eastwest, role: eastwest, addresses: [192.0.2.1]}
  - {name: ingress, role: ingress, addresses: [203.0.113.1]}
  - {name: egress, role: egress}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec: {dataPlane: sidecar, region: eu, zone: b, gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.2]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: c}
spec: {dataPlane: sidecar, region: eu, zone: c, gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.3]}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {near: {labels: {app: near}}, far: {labels: {app: far}}, spread: {labels: {app: spread}}}
  placements:
  - {apps: [server, near], clusters: [a]}
  - {apps: [far], clusters: [b]}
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
# Different clusters, the old name, and security details.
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
# Outbound.
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: pay, project: shop, group: prod}
spec:
  app: near
  labels: {app: near}
  host: pay.example.net
  port: 80
  protocol: HTTP
  tls: {mode: MUTUAL, credentialName: pay}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: maps, project: shop, group: prod}
spec: {app: near, host: maps.example.net, port: 443, protocol: TLS, egressGateway: true}
---
# Any other Istio object.
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: filter, project: shop, group: prod}
spec:
  clusters: [a]
  resource: {apiVersion: networking.istio.io/v1alpha3, kind: EnvoyFilter, metadata: {name: filter}, spec: {priority: 1}}
