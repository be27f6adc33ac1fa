# Intents that would look enforced in ambient mode, and not be. Each is mended or warned of.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec: {dataPlane: ambient}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  sidecarScope: true
  apps: {server: {serviceAccount: "*"}, web: {labels: {app: web}}, moving: {serviceAccount: "*"}}
  placements:
  - {apps: [server, web], clusters: [a]}
  - {apps: [moving], clusters: [a], dataPlane: mixed}
  - {apps: [old], clusters: [a], dataPlane: sidecar}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: prod}
spec:
  app: moving
  labels: {app: api}
  port: 81
  targetPort: 81
  protocol: HTTP
  clients:
  - {name: web, deny: [{name: admin, paths: [/admin], when: [{key: "request.headers[x-role]", values: [guest]}]}]}
  routes:
  - {name: strip, match: [{path: {prefix: /v1/}}], rewrite: {path: /}, headers: {request: {set: {x-role: guest}}}}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: canary, project: shop, group: prod}
spec:
  app: moving
  labels: {track: canary}
  port: 81
  targetPort: 81
  protocol: HTTP
  routes: [{name: slow, timeout: 5s}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: open, project: shop, group: prod}
spec:
  app: server
  labels: {app: open}
  port: 80
  targetPort: 80
  protocol: HTTP
  authorization: open
  jwt: [{issuer: id.example.com, jwksUri: "https://id.example.com/keys"}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: plain, project: shop, group: prod}
spec:
  app: server
  labels: {app: plain}
  port: 80
  targetPort: 80
  protocol: HTTP
  clients: [web]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: bare, project: shop, group: prod}
spec:
  app: server
  labels: {app: bare}
  port: 80
  protocol: HTTP
  mesh: no-proxy
  clients: [web]
  routes: [{name: slow, timeout: 5s}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: outside, project: shop, group: prod}
spec:
  app: server
  labels: {app: outside}
  port: 80
  protocol: HTTP
  mesh: none
  clients: [web]
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: pods, project: shop, group: prod}
spec:
  clusters: [a]
  resource:
    apiVersion: security.istio.io/v1
    kind: AuthorizationPolicy
    metadata: {name: pods}
    spec: {selector: {matchLabels: {app: api}}, action: DENY, rules: [{from: [{source: {namespaces: [guests]}}]}]}
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: services, project: shop, group: prod}
spec:
  clusters: [a]
  resource:
    apiVersion: security.istio.io/v1
    kind: AuthorizationPolicy
    metadata: {name: services}
    spec:
      targetRefs: [{kind: Service, name: api}, {kind: Service, name: plain}]
      action: DENY
      rules: [{from: [{source: {namespaces: [guests]}}]}]
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: pay, project: shop, group: prod}
spec: {app: old, host: pay.example.net, port: 80, protocol: HTTP, tls: {mode: SIMPLE}}
