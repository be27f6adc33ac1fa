# Changes to fields-fleet.yaml, for TestEveryFieldIsPlanned and TestEveryFieldIsGuarded. A path begins with a document's name, and
# continues in its spec. `given` applies both before and after the change, and null removes a field.
#
# A change that lets a refused request pass needs confirmation, unless its new value states the grant, as a client, an allow rule, a
# port, a placement or a key does. `grants` says whether that holds for the value that is `set`, for the one that `undo` writes, or for `both`.
- set: {catalog.app: prices}
- set: {catalog.labels: {app: catalog, tier: web}}
- set: {catalog.serviceName: catalogue}
- set: {catalog.port: 8081}
- set: {catalog.protocol: HTTP2}
- set: {db.protocol: TLS}
- set: {catalog.targetPort: 8081}
  grants: both
- set: {catalog.port: null, catalog.targetPort: null, catalog.protocol: null, catalog.ports: [{port: 8080, protocol: HTTP, targetPort: 8080}, {name: admin, port: 9090, targetPort: 9090, protocol: HTTP}]}
  grants: set
- set: {catalog.ports.1.name: ops}
  given: &ports {catalog.port: null, catalog.targetPort: null, catalog.protocol: null, catalog.ports: [{port: 8080, protocol: HTTP, targetPort: 8080}, {name: admin, port: 9090, targetPort: 9090, protocol: HTTP}]}
- set: {catalog.ports.1.port: 9091}
  given: *ports
- set: {catalog.ports.1.protocol: GRPC}
  given: *ports
- set: {catalog.ports.1.targetPort: 9091}
  grants: both
  given: *ports
- set: {catalog.openPorts: [9102]}
  grants: set
- set: {catalog.globalName: catalog.example.internal}
- set: {catalog.expose: {}}
  grants: set
- set: {site.expose: null}
  grants: undo
- set: {site.expose.hosts: [store.example.com]}
- set: {db.mesh: none}
- set: {db.mesh: no-proxy}
- set: {catalog.tlsMode: ISTIO_MUTUAL}
- set: {catalog.tlsMode: DISABLE}
- set: {site.expose.tls: {serverCertificate: CERTIFICATE_1, serverPrivateKey: KEY_1}}
- set: {site.expose.tls.serverCertificate: CERTIFICATE_2, site.expose.tls.serverPrivateKey: KEY_2}
  given: &tls {site.expose.tls: {serverCertificate: CERTIFICATE_1, serverPrivateKey: KEY_1}}
- set: {site.expose.tls.caCertificate: CERTIFICATE_2}
  given: *tls
- set: {site.expose.tls.credentialName: site-2}
  given: {site.expose.tls.credentialName: site-1}
- set: {site.expose.tls.requireClientCertificate: true}
  given: {site.expose.tls.credentialName: site-1}
- set: {site.expose.pathPrefix: /api}
- set: {site.expose.httpsRedirect: true}
  given: *tls
- set: {site.outsideCallers: cidrs}
- set: {db.headless: true}
- set: {catalog.scope: cluster}
- set: {prices.scope: cluster}
  grants: undo
- set: {prices.perClusterNames: true}
- set: {prices.centers: {ring: nowhere}}
- set: {catalog.trafficPolicy.loadBalancing.type: RANDOM}
- set: {catalog.trafficPolicy.loadBalancing.consistentHash.httpHeader: x-user}
- set: {catalog.trafficPolicy.loadBalancing.consistentHash.httpCookie.name: cart}
  given: &name {catalog.trafficPolicy.loadBalancing.consistentHash.httpCookie.name: sid}
- set: {catalog.trafficPolicy.loadBalancing.consistentHash.httpCookie.path: /a}
  given: *name
- set: {catalog.trafficPolicy.loadBalancing.consistentHash.httpCookie.ttl: 1h}
  given: *name
- set: {catalog.trafficPolicy.loadBalancing.consistentHash.httpQueryParameter: user}
- set: {catalog.trafficPolicy.loadBalancing.consistentHash.useSourceIp: true}
- set: {catalog.trafficPolicy.loadBalancing.consistentHash.minimumRingSize: 2048}
  given: *name
- set: {catalog.trafficPolicy.loadBalancing.warmup: 60s}
  given: {catalog.trafficPolicy.loadBalancing.type: ROUND_ROBIN}
- set: {catalog.trafficPolicy.circuitBreaking.maxConnections: 1}
- set: {catalog.trafficPolicy.circuitBreaking.connectTimeout: 5ms}
- set: {catalog.trafficPolicy.circuitBreaking.http1MaxPendingRequests: 1}
- set: {catalog.trafficPolicy.circuitBreaking.http2MaxRequests: 1}
- set: {catalog.trafficPolicy.circuitBreaking.maxRequestsPerConnection: 1}
- set: {catalog.trafficPolicy.circuitBreaking.consecutive5xxErrors: 1}
- set: {catalog.trafficPolicy.circuitBreaking.interval: 1s}
- set: {catalog.trafficPolicy.circuitBreaking.baseEjectionTime: 10m}
- set: {catalog.trafficPolicy.circuitBreaking.maxEjectionPercent: 10}
- set: {prices.trafficPolicy.locality.mode: none}
- set: {prices.trafficPolicy.locality.failover: [{from: south, to: north}]}
  given: {prices.trafficPolicy.locality.mode: local-first}
- set: {prices.trafficPolicy.locality.weights: {dc: 90, edge: 10}}
  given: {prices.trafficPolicy.locality: {mode: weighted, weights: {dc: 10, edge: 90}}}
- set: {catalog.trafficPolicy.tcpKeepalive.time: 60s}
- set: {catalog.trafficPolicy.tcpKeepalive.interval: 1s}
- set: {catalog.trafficPolicy.tcpKeepalive.probes: 1}
- set: {catalog.trafficPolicy.idleTimeout: 1s}
- set: {db.trafficPolicy.idleTimeout: 1s}
- set: {catalog.trafficPolicy.maxConnectionAge: 10m}
- set: {catalog.authorization: open}
- set: {catalog.authorization: audit}
- set: {catalog.callsBetweenReplicas: deny}
- set: {catalog.exactPrincipals: true}
- set: {catalog.jwt: [{issuer: 'https://login.example.com', jwks: JWKS_a, audiences: [shop]}]}
- set: {site.jwt: [{issuer: 'https://login.example.com', jwks: JWKS_a, audiences: [shop]}]}
- set: {catalog.jwt.0.issuer: 'https://id.example.com'}
  grants: both
  given: {catalog.jwt: [{issuer: 'https://login.example.com', jwks: JWKS_a, audiences: [shop]}]}
- set: {catalog.jwt.0.jwks: JWKS_b}
  grants: both
  given: &jwt {catalog.clients.0.allow: [{name: read, methods: [GET], paths: [/items/*], users: [{issuer: 'https://login.example.com'}]}], catalog.jwt: [{issuer: 'https://login.example.com', jwks: JWKS_a, audiences: [shop]}]}
- set: {catalog.jwt.0.jwks: null, catalog.jwt.0.jwksUri: 'http://keys.auth.svc/jwks'}
  grants: both
  given: *jwt
- set: {catalog.jwt.0.audiences: [shpo]}
  grants: both
  given: *jwt
- set: {catalog.jwt.0.forwardOriginalToken: true}
  given: *jwt
- set: {catalog.clients.2: {name: site, allow: [GET /items/*]}}
  grants: set
- set: {catalog.clients: [{name: frontend, allow: [GET /items/*]}]}
  grants: undo
- set: {catalog.clients.0.name: web}
  given: {catalog.clients.0.app: frontend}
- set: {catalog.clients.0.app: prices}
  grants: set
- set: {catalog.clients.0.allow: [GET /items/*, POST /items]}
  grants: set
- set: {catalog.clients.0.allow: [GET /item/*]}
  grants: both
- set: {catalog.clients.0.allow: null}
- set: {catalog.clients.0.deny: [GET /items/secret]}
- set: {catalog.clients.0.group: ops}
- set: {catalog.clients.0.project: bank, catalog.clients.0.group: retail}
- set: {catalog.clients.0.labels: {app: front}}
  given: {catalog.routes.0.match: [{clients: [frontend]}]}
- set: {catalog.clients.0.serviceAccount: web}
  grants: set
- set: {catalog.clients.0.namespaces: [shop, test]}
  grants: set
- set: {site.clients.1.cidrs: [203.0.113.0/28]}
  grants: both
  given: &clients {site.clients.1: {name: office, cidrs: [203.0.113.0/24]}}
- set: {site.clients.1.plaintext: true}
  given: *clients
- set: {catalog.clients.2: {name: gw, ingressGateway: true}}
  grants: set
- set: {catalog.clients.0.until: "2099-03-01T18:00:00Z"}
- set: {catalog.clients.0.admittedBy: {selector: {ring: nowhere}}}
- set: {catalog.clients.0.description: the till}
- set: {catalog.clients.0.allow.0.name: look}
  given: &allow {catalog.clients.0.allow: [{name: read, methods: [GET], paths: [/items/*]}]}
- set: {catalog.clients.0.allow.0.methods: [GET, PUT]}
  grants: set
  given: *allow
- set: {catalog.clients.0.allow.0.paths: [/items/*, /tags]}
  grants: set
  given: *allow
- set: {catalog.clients.0.allow.0.ports: [8080]}
  given: {catalog.port: null, catalog.targetPort: null, catalog.protocol: null, catalog.clients.0.allow: [{name: read, methods: [GET], paths: [/items/*]}], catalog.ports: [{port: 8080, protocol: HTTP, targetPort: 8080}, {name: admin, port: 9090, targetPort: 9090, protocol: HTTP}]}
- set: {catalog.clients.0.allow.0.users: [{issuer: 'https://login.example.com'}]}
  given: {catalog.clients.0.allow: [{name: read, methods: [GET], paths: [/items/*]}], catalog.jwt: [{issuer: 'https://login.example.com', jwks: JWKS_a, audiences: [shop]}]}
- set: {catalog.clients.0.allow.0.users.0.subjects: [ann]}
  given: *jwt
- set: {catalog.clients.0.allow.0.users.0.claims: {role: [buyer]}}
  given: *jwt
- set: {catalog.clients.0.allow.0.when.0.key: 'request.headers[x-unit]'}
  given: &allow-2 {catalog.clients.0.allow: [{name: read, methods: [GET], paths: [/items/*], when: [{key: 'request.headers[x-team]', values: [a]}]}]}
- set: {catalog.clients.0.allow.0.when.0.values: [b]}
  grants: both
  given: *allow-2
- set: {catalog.clients.0.allow.0.when.0.notValues: [c]}
  given: *allow-2
- set: {catalog.routes.0.name: default}
- set: {catalog.routes.1.priority: 1}
  given: {catalog.routes.0.priority: 5, catalog.routes.0.match: [{methods: [GET]}], catalog.routes.0.split: [{weight: 100, version: {labels: {version: v1}}}], catalog.routes.1: {name: new, priority: 9, match: [{path: {prefix: /items}}], split: [{weight: 100, version: {labels: {version: v2}}}]}}
- set: {catalog.routes.0.match.0.path.prefix: /tags}
  given: &match {catalog.routes.0.match: [{path: {prefix: /items}}]}
- set: {catalog.routes.0.match.0.headers.x-beta.exact: 'yes'}
  given: *match
- set: {catalog.routes.0.match.0.queryParams: {beta: {exact: '1'}}}
  given: *match
- set: {catalog.routes.0.match.0.methods: [GET]}
  given: *match
- set: {catalog.routes.0.match.0.clients: [admin]}
  given: *match
- set: {catalog.routes.0.split: [{weight: 90, version: {labels: {version: v1}}}, {weight: 10, version: {labels: {version: v2}}}]}
- set: {catalog.routes.0.split.0.weight: 50, catalog.routes.0.split.1.weight: 50}
  given: &split {catalog.routes.0.split: [{weight: 90, version: {labels: {version: v1}}}, {weight: 10, version: {labels: {version: v2}}}]}
- set: {catalog.routes.0.split.1.version.labels: {version: v3}}
  given: *split
- set: {prices.routes: [{name: away, split: [{weight: 100, cluster: dc}]}]}
- set: {catalog.routes.0.timeout: 20ms}
- set: {catalog.routes.0.retries.attempts: 10}
  given: {catalog.routes.0.retries.attempts: 2}
- set: {catalog.routes.0.retries.perTryTimeout: 5ms}
  given: {catalog.routes.0.retries.attempts: 2}
- set: {catalog.routes.0.retries.retryOn: 5xx}
  given: {catalog.routes.0.retries.attempts: 2}
- set: {catalog.routes.0.fault.delay: {percent: 100, duration: 30s}}
- set: {catalog.routes.0.fault.abort: {percent: 100, status: 503}}
- set: {catalog.routes.0.fault.abort.percent: 50}
  given: {catalog.routes.0.fault.abort: {percent: 1, status: 503}}
- set: {catalog.routes.0.mirror.version.labels: {version: v2}}
- set: {catalog.routes.0.mirror.service: prices}
- set: {catalog.routes.0.mirror.percent: 100}
  given: {catalog.routes.0.mirror: {version: {labels: {version: v2}}, percent: 1}}
- set: {catalog.routes.0.rewrite.path: /v2/items}
  given: *match
- set: {catalog.routes.0.rewrite.authority: old.example.com}
- set: {catalog.routes.0.redirect.path: /new}
  given: {catalog.routes.0.timeout: null}
- set: {catalog.routes.0.redirect.path: /other}
  given: &path {catalog.routes.0.timeout: null, catalog.routes.0.redirect.path: /new}
- set: {catalog.routes.0.redirect.authority: other.example.com}
  given: *path
- set: {catalog.routes.0.redirect.scheme: https}
  given: *path
- set: {catalog.routes.0.redirect.status: 302}
  given: *path
- set: {catalog.routes.0.headers.request.set: {x-role: admin}}
- set: {catalog.routes.0.headers.request.add: {x-via: mesh}}
- set: {catalog.routes.0.headers.request.remove: [authorization]}
- set: {catalog.routes.0.headers.response.set: {cache-control: no-store}}
- set: {catalog.routes.0.headers.response.add: {x-via: mesh}}
- set: {catalog.routes.0.headers.response.remove: [set-cookie]}
- set: {catalog.routes.0.cors.allowOrigins.0.exact: null, catalog.routes.0.cors.allowOrigins.0.regex: .*}
  given: &allowOrigins {catalog.routes.0.cors.allowOrigins: [{exact: 'https://a.example.com'}]}
- set: {catalog.routes.0.cors.allowMethods: [GET]}
  given: *allowOrigins
- set: {catalog.routes.0.cors.allowHeaders: [x-a]}
  given: *allowOrigins
- set: {catalog.routes.0.cors.exposeHeaders: [x-a]}
  given: *allowOrigins
- set: {catalog.routes.0.cors.maxAge: 1h}
  given: *allowOrigins
- set: {catalog.routes.0.cors.allowCredentials: true}
  given: *allowOrigins
- set: {pay.app: admin}
- set: {pay.labels: {app: front}}
  given: &labels {pay.tls: {mode: MUTUAL, clientCertificate: CERTIFICATE_1, clientPrivateKey: KEY_1, caCertificate: CERTIFICATE_1}, pay.labels: {app: frontend}}
- set: {pay.host: pay2.example.com}
- set: {pay.port: 8080}
- set: {pay.protocol: HTTP2}
- set: {pay.resolution: NONE}
- set: {pay.endpoints: [203.0.113.66]}
  given: {pay.resolution: STATIC, pay.endpoints: [203.0.113.5]}
- set: {pay.tls.mode: SIMPLE}
- set: {pay.tls.sni: other.example.com}
  given: {pay.tls.mode: SIMPLE, pay.labels: {app: frontend}}
- set: {pay.tls.clientCertificate: CERTIFICATE_2, pay.tls.clientPrivateKey: KEY_2}
  given: *labels
- set: {pay.tls.caCertificate: CERTIFICATE_2}
  given: *labels
- set: {pay.tls.credentialName: pay-2}
  given: {pay.tls: {mode: SIMPLE, credentialName: pay-1}, pay.labels: {app: frontend}}
- set: {pay.egressGateway: true}
- set: {prod.namespace: store}
- set: {prod.apps.catalog.labels: {app: catalgo}}
- set: {prod.apps.catalog.serviceAccount: cat}
  grants: set
- set: {prod.apps.frontend.serviceAccount: web}
  grants: set
- set: {prod.placements.0.apps: [catalog, db, admin], prod.placements.1.apps: [frontend, site]}
- set: {prod.placements.1.clusters: [edge, dc]}
  grants: set
- set: {prod.placements.0.selector: {site: cd}}
- set: {prod.placements.0.dataPlane: mixed}
- set: {prod.clients: [{name: site}]}
  grants: set
- set: {prod.clients.0.allow: [GET /metrics, GET /debug]}
  grants: set
  given: {prod.clients: [{name: site, allow: [GET /metrics]}]}
- set: {prod.undeclared: deny}
- set: {prod.sidecarScope: true}
- set: {prod.gatewayApi: true}
- set: {dc.network: core}
- set: {dc.region: south}
- set: {dc.zone: north-2}
- set: {edge.trustDomain: other.example}
  grants: both
- set: {dc.trustDomain: other.example}
  grants: both
- set: {dc.meshCA: hub}
- set: {dc.clusterDomain: dc.local}
- set: {dc.istio.version: 1.31.0}
- set: {dc.istio.revision: canary}
- set: {dc.istio.rootNamespace: istio-config}
- set: {dc.istio.pathNormalization: NONE}
- set: {dc.gateways.0.name: ew}
- set: {dc.gateways.0.role: ingress}
- set: {dc.gateways.0.namespace: gateways}
- set: {dc.gateways.0.selector: {istio: eastwest}}
- set: {dc.gateways.1.serviceAccount: other}
  grants: both
- set: {dc.gateways.0.addresses: [192.0.2.99]}
- set: {dc.gateways.0.addresses: null}
- set: {dc.gateways.1.addresses: [192.0.2.98]}
  given: {dc.dns: {provider: coredns, zone: example.com}}
- set: {dc.gateways.0.ports.tls: 15444}
- set: {dc.gateways.1.ports.http: 8080}
- set: {dc.gateways.1.ports.https: 8443}
  given: *tls
- set: {dc.gateways.1.tcpPorts.0.targetPort: 15432}
  given: {dc.gateways.1.tcpPorts: [{port: 5432, targetPort: 5432}], db.clients.2: {name: office, cidrs: [203.0.113.0/24]}, db.expose: {}}
- set: {dc.configSourceHosts: [dc.example]}
- set: {dc.dns.provider: aws}
  given: {dc.dns: {provider: coredns, zone: example.com}}
- set: {dc.dns.zone: example.org}
  given: {dc.dns: {provider: coredns, zone: example.com}}
- set: {edge.ipFamilies: [IPv6]}
- set: {dc.delivery: both}
- set: {dc.dataPlane: ambient}
- set: {dc.planned: true}
- set: {dc.allowUnauthenticated: true}
- set: {dc.probes: disabled}
- set: {dc.reportFailedCalls: true}
- set: {dc.failedCallsAddress: 'agent.mesh.svc:15019'}
  given: {dc.reportFailedCalls: true}
- set: {dc.retired: true}
- set: {catalog.routes.0.fault.abort.status: 418}
  given: {catalog.routes.0.fault.abort: {percent: 1, status: 503}}
- set: {catalog.routes.0.fault.delay.duration: 30s}
  given: &delay {catalog.routes.0.fault.delay: {percent: 1, duration: 1s}}
- set: {catalog.routes.0.fault.delay.percent: 100}
  given: *delay
- set: {catalog.clients.2.ingressGateway: true}
  grants: set
  given: {catalog.clients.2: {name: site}}
- set: {prices.trafficPolicy.locality.failover.0.from: east}
  given: &failover {prices.trafficPolicy.locality: {mode: local-first, failover: [{from: south, to: north}]}}
- set: {prices.trafficPolicy.locality.failover.0.to: east}
  given: *failover
- set: {prices.routes.0.split.0.cluster: edge}
  given: {prices.routes: [{name: away, split: [{weight: 100, cluster: dc}]}]}
- set: {catalog.clients.0.allow.0.users.0.issuer: 'https://id.example.com'}
  grants: both
  given:
    catalog.clients.0.allow: [{name: read, users: [{issuer: 'https://login.example.com'}]}]
    catalog.jwt: [{issuer: 'https://login.example.com', jwks: JWKS_a}, {issuer: 'https://id.example.com', jwks: JWKS_b}]
- set: {prod.clients.0.name: prices}
  grants: both
  given: {prod.clients: [{name: site}]}
- set: {prod.dataPlane: mixed}
- set: {dc.gateways.1.tcpPorts.0.port: 15432}
  grants: undo
  given: {db.expose: {}, db.clients.2: {name: office, cidrs: [203.0.113.0/24]}, dc.gateways.1.tcpPorts: [{port: 5432, targetPort: 5432}]}
- set: {site.port: 8080, site.protocol: HTTP, site.targetPort: 8080, site.ports: null}
  grants: undo
  given: {site.port: null, site.targetPort: null, site.protocol: null, site.ports: [{port: 8080, protocol: HTTP, targetPort: 8080}, {port: 9090, protocol: HTTP, targetPort: 9090}]}
- set: {catalog.keptPolicies.0: {name: b, namespace: istio-system, action: DENY, digest: 0123456789abcdef}}
  given: {catalog.keptPolicies: [{name: a, action: ALLOW}]}
- set: {dc.gateways.1.keptPolicies: [{name: a, action: ALLOW}]}
- set: {catalog.targetPort: any}
- set: {site.targetPort: any}
- set: {catalog.jwt.0.audiences: ['*']}
  given: *jwt
- set: {site.expose.pathPrefix: /api/public}
  given: {site.expose.pathPrefix: /api}
- set: {site.expose.tls: {credentialName: site}}
  given: {site.expose.tls: {serverCertificate: CERTIFICATE_1, serverPrivateKey: KEY_1, caCertificate: CERTIFICATE_2}}
- set: {site.protocol: HTTPS}
- set: {site.clients.1.allow: [{name: order, methods: [POST], anonymous: true}]}
  grants: set
  given: &public
    site.jwt: [{issuer: 'https://login.example.com', jwks: JWKS_a, audiences: [shop]}]
    site.clients.1: {name: public, cidrs: [0.0.0.0/0]}
- set: {site.clients.1.allow: [{name: order, methods: [POST], users: [{issuer: 'https://login.example.com'}]}]}
  given: *public
- set: {site.clients.1.allow.0.anonymous: true, site.clients.1.allow.0.users: null}
  given: {<<: *public, site.clients.1.allow: [{name: order, methods: [POST], users: [{issuer: 'https://login.example.com'}]}]}
- set: {site.keptPolicies: [{name: a, action: ALLOW}]}
  given: *public
- set: {site.clients.1: {name: frontend}}
  given: {site.keptPolicies: [{name: a, action: ALLOW}]}
- set: {catalog.expose: {}}
  given: {catalog.keptPolicies: [{name: a, action: ALLOW}]}
- set: {db.clients.2.cidrs: [203.0.113.0/28]}
  grants: both
  given: {dc.gateways.1.tcpPorts: [{port: 5432, targetPort: 5432}], db.clients.2: {name: office, cidrs: [203.0.113.0/24]}, db.expose: {}}
- set: {pay.tls: {mode: SIMPLE, caCertificate: CERTIFICATE_1}}
  given: {pay.labels: {app: frontend}}
- set: {catalog.clients.2: {name: catalog, allow: [GET /health]}}
- set: {catalog.clients.0.allow.0.when.1: {key: source.ip, values: [10.0.0.0/8]}}
  given: *allow-2
- set: {catalog.clients.0.allow.1: {methods: [PUT]}, catalog.clients.0.allow.0.users: null}
  given: *jwt
