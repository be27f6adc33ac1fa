# Documents of every kind, for the data directories of releases.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a, description: "Umlaute: äöü, quotes: \"<&>\", a line\nbreak", labels: {tier: shop, region: north}}
spec:
  network: net-a
  region: eu
  zone: eu-1
  trustDomain: a.example
  clusterDomain: k8s.local
  istio: {version: 1.29.6, revision: canary, rootNamespace: istio-config}
  ipFamilies: [IPv4, IPv6]
  configSourceHosts: [a.mesh.example, 127.0.0.2, "2001:db8::a"]
  dns: {provider: route53, zone: example.com}
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10, "2001:db8::10"], ports: {tls: 15443}}
  - {name: ingress, role: ingress, namespace: istio-ingress, selector: {istio: ingress}, addresses: [gw.example.com]}
  - {name: egress, role: egress, selector: {app: egress}, ports: {https: 8443}}
---
# Its east-west gateway loses its address below, and the store remembers it.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b, annotations: {example.com/note: first}, labels: {tier: shop}}
spec:
  network: net-b
  delivery: bundle
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [198.51.100.10]}]
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b, annotations: {example.com/note: first}, labels: {tier: shop}}
spec: {network: net-b, delivery: bundle, gateways: [{name: eastwestgateway, role: eastwest}]}
---
# The test deletes this cluster, which leaves a former trust domain.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: gone}
spec: {trustDomain: gone.example}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  namespace: shop
  sidecarScope: true
  emco: {logicalCloud: north}
  apps: {reviews: {labels: {app.kubernetes.io/name: reviews}}, web: {labels: {app: web}}}
  placements:
  - {apps: [reviews], clusters: [a]}
  - {apps: [web], selector: {tier: shop}}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  ports:
  - {port: 80, protocol: HTTP, targetPort: 8080}
  - {name: grpc, port: 9000, protocol: GRPC}
  - {port: 5432, protocol: TCP, targetPort: 15432}
  globalName: reviews.example
  expose:
    hosts: [reviews.example.com]
    tls: {credentialName: reviews-cert}
  tlsMode: ISTIO_MUTUAL
  trafficPolicy:
    loadBalancing: {consistentHash: {httpCookie: {name: user, path: /, ttl: 1m}}}
    circuitBreaking:
      maxConnections: 100
      connectTimeout: 2s
      http1MaxPendingRequests: 10
      consecutive5xxErrors: 7
      interval: 5s
      baseEjectionTime: 1m
      maxEjectionPercent: 50
    locality: {mode: local-first, failover: [{from: eu, to: us}]}
  jwt:
  - issuer: "https://login.example"
    jwksUri: "https://login.example/keys"
    audiences: [shop, store]
    forwardOriginalToken: true
  clients:
  - name: web
    namespaces: [shop, other]
    serviceAccount: web
    deny: [DELETE *]
    emco: {access: implied, serviceName: web}
    allow:
    - methods: [GET, HEAD]
      paths: [/reviews/*, "/users/{*}/reviews"]
      ports: [80]
      users: [{issuer: "https://login.example", subjects: [ann], claims: {group: [staff, ops]}}]
      when: [{key: "request.headers[x-tier]", values: [gold], notValues: [none]}]
  routes:
  - name: canary
    priority: 7
    match: [{path: {prefix: /reviews}, headers: {x-canary: {exact: "1"}}, methods: [GET], clients: [web]}]
    split:
    - {weight: 90, version: {labels: {version: v1}}, cluster: a}
    - {weight: 10, version: {labels: {version: v2}}, cluster: a}
    timeout: 3s
    retries: {attempts: 2, perTryTimeout: 1s, retryOn: 5xx}
    fault: {delay: {percent: 0.5, duration: 100ms}}
    headers: {request: {set: {x-a: b}, remove: [x-c]}}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: plain, project: shop, group: prod}
spec: {app: web, port: 53, protocol: UDP, mesh: none}
---
# The vendor's access ends, because internal.yaml has the deadline.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reports, project: shop, group: prod}
spec:
  app: web
  ports: [{port: 8000, protocol: HTTP, targetPort: any}]
  jwt: [{issuer: "https://login.example", jwksUri: "https://login.example/keys", audiences: ["*"]}]
  clients:
  - {name: reviews, allow: [{paths: [/public/*], anonymous: true}], until: "2099-01-01T00:00:00Z"}
  - {name: vendor, app: web, serviceAccount: web, until: "2026-01-02T03:04:25Z"}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: pay, project: shop, group: prod}
spec:
  app: web
  labels: {app: web}
  host: api.pay.example
  port: 443
  resolution: STATIC
  endpoints: [203.0.113.5]
  egressGateway: true
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: lua, project: shop, group: prod}
spec:
  clusters: [b]
  selector: {region: north}
  resource:
    apiVersion: networking.istio.io/v1
    kind: ServiceEntry
    metadata: {name: raw, namespace: other, labels: {a: b}, annotations: {c: d}}
    spec:
      hosts: [raw.example]
      ports: [{number: 443, name: tls, protocol: TLS}]
      resolution: DNS
      location: MESH_EXTERNAL
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: stolen}
---
apiVersion: meshwright.io/v1
kind: LogicalCloud
metadata: {name: arcade, project: games}
spec: {namespace: games}
---
apiVersion: meshwright.io/v1
kind: Project
metadata: {name: games}
spec: {clusters: [edge/b], namespaces: [games], hostSuffixes: [games.example], quota: {intents: 100}}
---
apiVersion: meshwright.io/v1
kind: Project
metadata: {name: bank}
spec: {namespaces: [vault], protectedNamespaces: [vault], approvers: [{user: eve}, {group: officers}]}
---
apiVersion: meshwright.io/v1
kind: RoleBinding
metadata: {name: games}
spec: {role: editor, project: games, subjects: [{user: bob}, {group: players}]}
---
apiVersion: meshwright.io/v1
kind: Generator
metadata: {name: limits}
spec: {host: limits.example, port: 9443, priority: 2}
---
apiVersion: meshwright.io/v1
kind: GeneratorResult
metadata: {name: a, generator: limits}
spec:
  objects:
    - resource: {apiVersion: networking.istio.io/v1, kind: ServiceEntry, metadata: {name: limits, namespace: other}, spec: {hosts: [limits.example]}}
---
# The key was made for this file, and protects nothing.
apiVersion: meshwright.io/v1
kind: AgentCA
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
# The gateways retain the subsets that the route no longer has.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reviews, project: shop, group: prod}
spec:
  ports:
  - {port: 80, protocol: HTTP, targetPort: 8080}
  - {name: grpc, port: 9000, protocol: GRPC}
  - {port: 5432, protocol: TCP, targetPort: 15432}
  globalName: reviews.example
  expose:
    hosts: [reviews.example.com]
    tls: {credentialName: reviews-cert}
  tlsMode: ISTIO_MUTUAL
  trafficPolicy:
    loadBalancing: {consistentHash: {httpCookie: {name: user, path: /, ttl: 1m}}}
    circuitBreaking:
      maxConnections: 100
      connectTimeout: 2s
      http1MaxPendingRequests: 10
      consecutive5xxErrors: 7
      interval: 5s
      baseEjectionTime: 1m
      maxEjectionPercent: 50
    locality: {mode: local-first, failover: [{from: eu, to: us}]}
  jwt:
  - issuer: "https://login.example"
    jwksUri: "https://login.example/keys"
    audiences: [shop, store]
    forwardOriginalToken: true
  clients:
  - name: web
    namespaces: [shop, other]
    serviceAccount: web
    deny: [DELETE *]
    emco: {access: implied, serviceName: web}
    allow:
    - methods: [GET, HEAD]
      paths: [/reviews/*, "/users/{*}/reviews"]
      ports: [80]
      users: [{issuer: "https://login.example", subjects: [ann], claims: {group: [staff, ops]}}]
      when: [{key: "request.headers[x-tier]", values: [gold], notValues: [none]}]
  routes: [{name: canary, split: [{weight: 100, version: {labels: {version: v3}}}]}]
