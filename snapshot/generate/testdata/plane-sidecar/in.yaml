# One intent of each sort with sidecars, to compare with the other cases plane-*.
anchor: /v2/cluster-providers/edge/clusters/a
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
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  dataPlane: sidecar
  region: eu
  zone: b
  gateways:
    - {name: eastwest, role: eastwest, addresses: [192.0.2.2]}
---
anchor: /v2/cluster-providers/edge/clusters/c
spec:
  dataPlane: sidecar
  region: eu
  zone: c
  gateways:
    - {name: eastwest, role: eastwest, addresses: [192.0.2.3]}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  serviceAccounts: {server: server, spread: spread, near: near, far: far}
  placements:
    - {app: server, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: near, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: far, clusters: [{clusterProvider: edge, cluster: b}]}
    - {app: spread, clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: c}]}
---
# Client and server in the same cluster.
anchor: /v2/projects/shop/groups/prod/services/local
spec: {app: server, labels: {app: local}, serviceName: local, port: 80, targetPort: 8080, protocol: HTTP, trafficPolicy: {loadBalancing: {type: RANDOM}}}
---
anchor: /v2/projects/shop/groups/prod/services/local/clients/near
spec: {app: near, labels: {app: near}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/local/routes/canary
spec: {match: [{path: {prefix: /new}}], split: [{weight: 90, version: {labels: {version: v1}}}, {weight: 10, version: {labels: {version: v2}}}]}
---
# Different clusters, the old name, and security details.
anchor: /v2/projects/shop/groups/prod/services/remote
spec: {app: server, labels: {app: remote}, serviceName: remote, port: 80, targetPort: 8080, protocol: HTTP}
---
anchor: /v2/projects/shop/groups/prod/services/remote/clients/far
spec: {app: far, labels: {app: far}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/remote/clients/far/access-points/read
spec: {action: ALLOW, url: ['/items/*'], access: [GET], ports: [80]}
---
anchor: /v2/projects/shop/groups/prod/services/remote/clients/far/access-points/secret
spec: {action: DENY, url: [/items/secret], access: ['*']}
---
# A TCP server on several clusters.
anchor: /v2/projects/shop/groups/prod/services/spread
spec: {app: spread, labels: {app: spread}, serviceName: spread, port: 80, targetPort: 8080, protocol: TCP, trafficPolicy: {loadBalancing: {type: RANDOM}}}
---
anchor: /v2/projects/shop/groups/prod/services/spread/clients/far
spec: {app: far, labels: {app: far}, namespaces: [], cidrs: []}
---
# External clients, and DNS.
anchor: /v2/projects/shop/groups/prod/services/public
spec: {app: server, labels: {app: public}, serviceName: public, port: 80, targetPort: 8080, protocol: HTTP, externalSupport: true, externalName: shop.example.com, jwt: [{issuer: 'https://id.example.com', jwksUri: 'https://id.example.com/keys'}]}
---
anchor: /v2/projects/shop/groups/prod/services/public/clients/near
spec: {app: near, labels: {app: near}, namespaces: [], cidrs: []}
---
# Mutual TLS is optional.
anchor: /v2/projects/shop/groups/prod/services/plain
spec: {app: server, labels: {app: plain}, serviceName: plain, port: 80, targetPort: 8080, protocol: HTTP, management: {tlsType: NONE}, authorization: open, trafficPolicy: {loadBalancing: {type: RANDOM}}}
---
anchor: /v2/projects/shop/groups/prod/services/plain/clients/near
spec: {app: near, labels: {app: near}, namespaces: [], cidrs: []}
---
# Headless.
anchor: /v2/projects/shop/groups/prod/services/headless
spec: {app: server, labels: {app: headless}, serviceName: headless, port: 80, targetPort: 8080, protocol: HTTP, headless: true, trafficPolicy: {loadBalancing: {type: RANDOM}}}
---
anchor: /v2/projects/shop/groups/prod/services/headless/clients/far
spec: {app: far, labels: {app: far}, namespaces: [], cidrs: []}
---
# No mesh.
anchor: /v2/projects/shop/groups/prod/services/legacy
spec: {app: server, labels: {app: legacy}, serviceName: legacy, port: 80, targetPort: 8080, protocol: HTTP, serviceMesh: none}
---
anchor: /v2/projects/shop/groups/prod/services/legacy/clients/near
spec: {app: near, labels: {app: near}, namespaces: [], cidrs: []}
---
# Outbound.
anchor: /v2/projects/shop/groups/prod/external-services/pay
spec: {app: near, labels: {app: near}, externalServiceName: pay.example.net, port: 80, protocol: HTTP, tls: {mode: MUTUAL, credentialName: pay}}
---
anchor: /v2/projects/shop/groups/prod/external-services/maps
spec: {app: near, externalServiceName: maps.example.net, port: 443, protocol: TLS, egressGateway: true}
---
# Any other Istio object.
anchor: /v2/projects/shop/groups/prod/istio-resources/filter
spec: {clusters: {clusters: [{clusterProvider: edge, cluster: a}]}, resource: {apiVersion: networking.istio.io/v1alpha3, kind: EnvoyFilter, metadata: {name: filter}, spec: {priority: 1}}}
