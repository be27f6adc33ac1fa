apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: group/shop/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: shop
spec: {}
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/one/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-one-reviews-v2fo47crjssabtk7
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: reviews
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/one/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-one-reviews-allow-qyhqp63nmrfzwfbc
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - nobody.invalid/ns/none/sa/none
  selector:
    matchLabels:
      app: reviews
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/two/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-two-reviews-m46pfu247jjryet4
  namespace: shop
spec:
  addresses:
  - 240.241.142.139
  endpoints:
  - address: 192.0.2.20
    labels:
      security.istio.io/tlsMode: istio
    ports:
      http-9080: 15443
  exportTo:
  - .
  hosts:
  - reviews-two.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-9080
    number: 9080
    protocol: HTTP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/two/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-two-reviews-m46pfu247jjryet4
  namespace: shop
spec:
  exportTo:
  - .
  host: reviews-two.mesh.internal
  trafficPolicy:
    connectionPool:
      tcp:
        tcpKeepalive:
          interval: 5s
          probes: 3
          time: 15s
    outlierDetection:
      consecutive5xxErrors: 0
      consecutiveGatewayErrors: 5
      consecutiveLocalOriginFailures: 2
      maxEjectionPercent: 100
      minHealthPercent: 1
      splitExternalLocalOriginErrors: true
    portLevelSettings:
    - connectionPool:
        tcp:
          maxConnectionDuration: 30s
          tcpKeepalive:
            interval: 5s
            probes: 3
            time: 15s
      outlierDetection:
        consecutive5xxErrors: 0
        consecutiveGatewayErrors: 5
        consecutiveLocalOriginFailures: 2
        maxEjectionPercent: 100
        minHealthPercent: 1
        splitExternalLocalOriginErrors: true
      port:
        number: 9080
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.9080_.remote_.reviews.shop.svc.cluster.local
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/two/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-two-reviews-m46pfu247jjryet4
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        service: reviews-two.mesh.internal
    patch:
      operation: MERGE
      value:
        upstream_bind_config:
          socket_options:
          - description: TCP_USER_TIMEOUT
            int_value: 30000
            level: 6
            name: 18
