apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {namespace: shop, name: used}
spec:
  hosts: [a.example]
  http:
    - name: all
      timeout: 5s
      retries: {attempts: 2, retryOn: 5xx, perTryTimeout: 1.5s}
      match: [{uri: {prefix: /}, headers: {x: {exact: "1"}}, port: 80}]
      fault: {abort: {httpStatus: 503, percentage: {value: 0.5}}}
      corsPolicy: {allowCredentials: false, maxAge: 86400s}
      route: [{destination: {host: a.example, subset: v1}, weight: 100}]
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {namespace: shop, name: invalid}
spec: {hosts: [b.example]}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {namespace: shop, name: used}
spec:
  host: a.example
  subsets: [{name: v1, labels: {version: v1}}]
  trafficPolicy:
    connectionPool: {http: {http1MaxPendingRequests: 7, h2UpgradePolicy: UPGRADE}, tcp: {connectTimeout: 0.25s}}
    loadBalancer: {consistentHash: {httpCookie: {name: c, ttl: 0s}, minimumRingSize: 5}}
    outlierDetection: {consecutive5xxErrors: 0, maxEjectionPercent: 10}
    tls: {}
---
apiVersion: networking.istio.io/v1
kind: Sidecar
metadata: {namespace: shop, name: shadowed}
spec: {egress: [{hosts: ["./*"]}]}
---
apiVersion: networking.istio.io/v1
kind: Sidecar
metadata: {namespace: shop, name: equal}
spec: {workloadSelector: {labels: {app: equal}}, egress: [{hosts: ["./*"]}]}
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata: {namespace: shop, name: canary, labels: {istio.io/rev: canary}}
spec: {selector: {a: b}, servers: [{port: {number: 80, name: http, protocol: HTTP}, hosts: ["*"]}]}
---
apiVersion: security.istio.io/v1
kind: RequestAuthentication
metadata: {namespace: shop, name: newer}
spec: {jwtRules: [{issuer: a, jwksUri: "https://a.example/keys"}, {issuer: b, jwksUri: "https://b.example/keys", presence: REQUIRED}]}
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {namespace: shop, name: used}
spec: {}
---
apiVersion: extensions.istio.io/v1alpha1
kind: WasmPlugin
metadata: {namespace: shop, name: used}
spec: {url: "oci://a.example/b", pluginConfig: {a: [1, null, {b: true}]}, vmConfig: {env: [{name: A, value: b}]}}
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata: {namespace: shop, name: used}
spec:
  configPatches: [{applyTo: CLUSTER, match: {context: ANY}, patch: {operation: MERGE, value: {connect_timeout: 1s}}}]
