# Intents that would look enforced in ambient mode, and not be. Each is mended or warned of.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {dataPlane: ambient}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  sidecarScope: true
  placements:
    - {app: server, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: web, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: moving, dataPlane: mixed, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: old, dataPlane: sidecar, clusters: [{clusterProvider: edge, cluster: a}]}
---
anchor: /v2/projects/shop/groups/prod/services/api
spec: {app: moving, labels: {app: api}, serviceName: api, port: 81, targetPort: 81, protocol: HTTP}
---
anchor: /v2/projects/shop/groups/prod/services/api/clients/web
spec: {app: web, labels: {app: web}, serviceAccount: web, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/api/clients/web/access-points/admin
spec: {action: DENY, url: [/admin], access: ['*'], when: [{key: 'request.headers[x-role]', values: [guest]}]}
---
anchor: /v2/projects/shop/groups/prod/services/api/routes/strip
spec: {match: [{path: {prefix: /v1/}}], rewrite: {uri: /}, headers: {request: {set: {x-role: guest}}}}
---
anchor: /v2/projects/shop/groups/prod/services/canary
spec: {app: moving, labels: {track: canary}, serviceName: canary, port: 81, targetPort: 81, protocol: HTTP}
---
anchor: /v2/projects/shop/groups/prod/services/canary/routes/slow
spec: {timeout: 5s}
---
anchor: /v2/projects/shop/groups/prod/services/open
spec: {app: server, labels: {app: open}, serviceName: open, port: 80, targetPort: 80, protocol: HTTP, authorization: open, jwt: [{issuer: id.example.com, jwksUri: 'https://id.example.com/keys'}]}
---
anchor: /v2/projects/shop/groups/prod/services/plain
spec: {app: server, labels: {app: plain}, serviceName: plain, port: 80, targetPort: 80, protocol: HTTP}
---
anchor: /v2/projects/shop/groups/prod/services/plain/clients/web
spec: {app: web, labels: {app: web}, serviceAccount: web, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/bare
spec: {app: server, labels: {app: bare}, serviceName: bare, port: 80, protocol: HTTP, management: {sidecarProxy: 'no'}}
---
anchor: /v2/projects/shop/groups/prod/services/bare/clients/web
spec: {app: web, labels: {app: web}, serviceAccount: web, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/bare/routes/slow
spec: {timeout: 5s}
---
anchor: /v2/projects/shop/groups/prod/services/outside
spec: {app: server, labels: {app: outside}, serviceName: outside, port: 80, protocol: HTTP, serviceMesh: none}
---
anchor: /v2/projects/shop/groups/prod/services/outside/clients/web
spec: {app: web, labels: {app: web}, serviceAccount: web, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/istio-resources/pods
spec: {clusters: {clusters: [{clusterProvider: edge, cluster: a}]}, resource: {apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: pods},
  spec: {selector: {matchLabels: {app: api}}, action: DENY, rules: [{from: [{source: {namespaces: [guests]}}]}]}}}
---
anchor: /v2/projects/shop/groups/prod/istio-resources/services
spec: {clusters: {clusters: [{clusterProvider: edge, cluster: a}]}, resource: {apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: services},
  spec: {targetRefs: [{kind: Service, name: api}, {kind: Service, name: plain}], action: DENY, rules: [{from: [{source: {namespaces: [guests]}}]}]}}}
---
anchor: /v2/projects/shop/groups/prod/external-services/pay
spec: {app: old, externalServiceName: pay.example.net, port: 80, protocol: HTTP, tls: {mode: SIMPLE}}
