# Objects of every kind, for the data directories of releases.
anchor: /v2/cluster-providers/edge/clusters/a
metadata:
  description: the one that serves
  labels: {tier: shop, region: north}
spec:
  network: net-a
  region: eu
  zone: eu-1
  trustDomain: a.example
  clusterDomain: k8s.local
  istio: {version: 1.29.6, revision: canary, rootNamespace: istio-config}
  ipFamilies: [IPv4, IPv6]
  authorities: [a.mesh.example, 127.0.0.2, "2001:db8::a"]
  dns: {provider: route53, zone: example.com}
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10, "2001:db8::10"], ports: {tls: 15443}}
    - {name: ingress, role: ingress, namespace: istio-ingress, selector: {istio: ingress}, addresses: [gw.example.com]}
    - {name: egress, role: egress, selector: {app: egress}, ports: {https: 8443}}
---
# Its east-west gateway loses its address below, and the store remembers it.
anchor: /v2/cluster-providers/edge/clusters/b
metadata:
  annotations: {example.com/note: first}
  labels: {tier: shop}
spec:
  network: net-b
  delivery: bundle
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [198.51.100.10]}
---
anchor: /v2/cluster-providers/edge/clusters/b
metadata:
  annotations: {example.com/note: first}
  labels: {tier: shop}
spec:
  network: net-b
  delivery: bundle
  gateways:
    - {name: eastwestgateway, role: eastwest}
---
# The test deletes this cluster, which leaves a former trust domain.
anchor: /v2/cluster-providers/edge/clusters/gone
spec: {trustDomain: gone.example}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  logicalCloud: north
  sidecarScope: true
  serviceAccounts: {web: web, reviews: reviews}
  placements:
    - {app: reviews, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: web, selector: {matchLabels: {tier: shop}}}
---
anchor: /v2/projects/shop/groups/prod/traffic-groups/main
metadata: {description: "Umlaute: äöü, quotes: \"<&>\", a line\nbreak"}
spec: {}
---
anchor: /v2/projects/shop/groups/prod/services/reviews
spec:
  app: reviews
  labels: {app.kubernetes.io/name: reviews}
  serviceName: reviews
  port: 80
  protocol: HTTP
  targetPort: 8080
  ports:
    - {name: grpc, port: 9000, protocol: GRPC}
    - {port: 5432, protocol: TCP, targetPort: 15432}
  globalName: reviews.example
  externalSupport: true
  externalName: reviews.example.com
  external: {externalCerts: {credentialName: reviews-cert}}
  management: {sidecarProxy: "yes", tlsType: MUTUAL}
  authorization: clients
  trafficPolicy:
    loadBalancing: {consistentHash: {httpCookie: {name: user, path: /, ttl: 1m}}}
    circuitBreaking: {maxConnections: 100, connectTimeout: 2s, http1MaxPendingRequests: 10, consecutive5xxErrors: 7, interval: 5s, baseEjectionTime: 1m, maxEjectionPercent: 50}
    locality: {mode: local-first, failover: [{from: eu, to: us}]}
  jwt:
    - {issuer: "https://login.example", jwksUri: "https://login.example/keys", audiences: [shop, store], forwardOriginalToken: true}
---
anchor: /v2/projects/shop/groups/prod/services/plain
spec: {app: web, labels: {app: web}, serviceName: plain, port: 53, protocol: UDP, serviceMesh: none}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web
spec: {app: web, labels: {app: web}, serviceName: web, namespaces: [shop, other], cidrs: [], serviceAccount: web}
---
anchor: /v2/projects/shop/groups/prod/services/reviews/clients/web/access-points/read
spec:
  action: ALLOW
  url: ["/reviews/*", "/users/{*}/reviews"]
  access: [GET, HEAD]
  ports: [80]
  users: [{issuer: "https://login.example", subjects: [ann], claims: {group: [staff, "ops"]}}]
  when: [{key: "request.headers[x-tier]", values: [gold], notValues: [none]}]
---
anchor: /v2/projects/shop/groups/prod/services/reviews/routes/canary
spec:
  priority: 7
  match:
    - {path: {prefix: /reviews}, headers: {x-canary: {exact: "1"}}, methods: [GET], clients: [web]}
  split:
    - {weight: 90, version: {labels: {version: v1}}, cluster: edge/a}
    - {weight: 10, version: {labels: {version: v2}}, cluster: edge/a}
  timeout: 3s
  retries: {attempts: 2, perTryTimeout: 1s, "on": 5xx}
  fault: {delay: {percent: 0.5, duration: 100ms}}
  headers: {request: {set: {x-a: b}, remove: [x-c]}}
---
anchor: /v2/projects/shop/groups/prod/external-services/pay
spec:
  app: web
  labels: {app: web}
  externalServiceName: api.pay.example
  port: 443
  protocol: HTTPS
  resolution: STATIC
  endpoints: [203.0.113.5]
  egressGateway: true
---
anchor: /v2/projects/shop/groups/prod/istio-resources/lua
spec:
  clusters: {clusters: [{clusterProvider: edge, cluster: b}], selector: {matchLabels: {region: north}}}
  resource:
    apiVersion: networking.istio.io/v1
    kind: ServiceEntry
    metadata: {name: raw, namespace: other, labels: {a: b}, annotations: {c: d}}
    spec: {hosts: [raw.example], ports: [{number: 443, name: tls, protocol: TLS}], resolution: DNS, location: MESH_EXTERNAL}
---
anchor: /v2/cluster-providers/edge/clusters/stolen
spec: {}
---
anchor: /v2/projects/games/logical-clouds/arcade
spec: {namespace: games}
---
anchor: /v2/projects/games
spec: {clusters: [edge/b], namespaces: [games], hostSuffixes: [games.example], quota: {intents: 100}}
---
anchor: /v2/role-bindings/games
spec: {role: editor, project: games, subjects: [{user: bob}, {group: players}]}
---
anchor: /v2/generators/limits
spec: {host: limits.example, port: 9443, priority: 2}
---
anchor: /v2/generators/limits/cluster-providers/edge/clusters/a
spec:
  objects:
    - resource: {apiVersion: networking.istio.io/v1, kind: ServiceEntry, metadata: {name: limits, namespace: other}, spec: {hosts: [limits.example]}}
---
# The key was made for this file, and protects nothing.
anchor: /v2/agent-authority
spec:
  certificate: |
    -----BEGIN CERTIFICATE-----
    MIIBhzCCAS6gAwIBAgIUMAARGwS4SebkvKAqTNSao5RJEBwwCgYIKoZIzj0EAwIw
    EjEQMA4GA1UEAwwHZml4dHVyZTAgFw0yNjEyMjYxNDM0MjFaGA8yMTI2MTIwMjE0
    MzQyMVowEjEQMA4GA1UEAwwHZml4dHVyZTBZMBMGByqGSM49AgEGCCqGSM49AwEH
    A0IABAXK+tm5rp/i5v/G6XWe65qEF20iiZdJ0DdVjQub3gL989jmSETlH2+nsBCH
    TqfKQmC1ennrIm45uSMdllkwK96jYDBeMB0GA1UdDgQWBBQ2WjzGEhGq8xWDAqCB
    VFU/hsObxDAfBgNVHSMEGDAWgBQ2WjzGEhGq8xWDAqCBVFU/hsObxDAPBgNVHRMB
    Af8EBTADAQH/MAsGA1UdDwQEAwICBDAKBggqhkjOPQQDAgNHADBEAiB/d4Q4mev9
    oZFuLs+TJBZwfe4VMU0r8JmV6PixpbKQugIgFbrbARCM/TqEU7OpRLBA3a+x3+7Z
    VpmS4EN08ZA175I=
    -----END CERTIFICATE-----
  privateKey: |
    -----BEGIN PRIVATE KEY-----
    MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgv/ThPe3c34PB2Wr0
    6miVuclvMgOW9oWgHOxDztLCo5ShRANCAAQFyvrZua6f4ub/xul1nuuahBdtIomX
    SdA3VY0Lm94C/fPY5khE5R9vp7AQh06nykJgtXp56yJuObkjHZZZMCve
    -----END PRIVATE KEY-----
---
anchor: /v2/cluster-providers/edge/clusters/a/agent
spec: {joinTokens: [{hash: 0f1e, expiresAt: "2026-01-03T00:00:00Z", usedAt: "2026-01-02T00:00:00Z", usedBy: 2d3c}]}
---
anchor: /v2/shared-tokens/shops
spec: {hash: 4b5a, provider: edge, labels: {tier: shop}, region: north, zone: north-1, expiresAt: "2026-02-01T00:00:00Z"}
---
anchor: /v2/join-requests/edge/c/6978
spec: {reason: An admin has not approved it., address: 192.0.2.77, sharedToken: shops, expiresAt: "2026-01-03T00:00:00Z"}
---
anchor: /v2/key-sets/3c7e3e953c4d471bf3041e7066883d54
spec: {uri: "https://login.example/keys", failure: The server does not answer.}
---
# The gateways retain the subsets that this rule no longer has.
anchor: /v2/projects/shop/groups/prod/services/reviews/routes/canary
spec:
  split:
    - {weight: 100, version: {labels: {version: v3}}}
---
# The store does not validate the chain, so this reuses the certificate and key of the agent CA.
anchor: /v2/mesh-ca
spec:
  changedAt: "2026-01-02T00:00:00Z"
  current:
    chain: |
      -----BEGIN CERTIFICATE-----
      MIIBhzCCAS6gAwIBAgIUMAARGwS4SebkvKAqTNSao5RJEBwwCgYIKoZIzj0EAwIw
      EjEQMA4GA1UEAwwHZml4dHVyZTAgFw0yNjEyMjYxNDM0MjFaGA8yMTI2MTIwMjE0
      MzQyMVowEjEQMA4GA1UEAwwHZml4dHVyZTBZMBMGByqGSM49AgEGCCqGSM49AwEH
      A0IABAXK+tm5rp/i5v/G6XWe65qEF20iiZdJ0DdVjQub3gL989jmSETlH2+nsBCH
      TqfKQmC1ennrIm45uSMdllkwK96jYDBeMB0GA1UdDgQWBBQ2WjzGEhGq8xWDAqCB
      VFU/hsObxDAfBgNVHSMEGDAWgBQ2WjzGEhGq8xWDAqCBVFU/hsObxDAPBgNVHRMB
      Af8EBTADAQH/MAsGA1UdDwQEAwICBDAKBggqhkjOPQQDAgNHADBEAiB/d4Q4mev9
      oZFuLs+TJBZwfe4VMU0r8JmV6PixpbKQugIgFbrbARCM/TqEU7OpRLBA3a+x3+7Z
      VpmS4EN08ZA175I=
      -----END CERTIFICATE-----
    privateKey: |
      -----BEGIN PRIVATE KEY-----
      MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgv/ThPe3c34PB2Wr0
      6miVuclvMgOW9oWgHOxDztLCo5ShRANCAAQFyvrZua6f4ub/xul1nuuahBdtIomX
      SdA3VY0Lm94C/fPY5khE5R9vp7AQh06nykJgtXp56yJuObkjHZZZMCve
      -----END PRIVATE KEY-----
