apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: group/shop/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: shop
spec: {}
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: shop
spec:
  addresses:
  - 240.241.153.115
  endpoints:
  - address: cart.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - cart.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: tcp-5432
    number: 5432
    protocol: TCP
  - name: http-80
    number: 80
    protocol: HTTP
  - name: http-9090
    number: 9090
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: shop
spec:
  exportTo:
  - .
  host: cart.shop.mesh.internal
  trafficPolicy:
    connectionPool:
      tcp:
        maxConnections: 9
    loadBalancer:
      simple: LEAST_REQUEST
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-service-bfgpimlgzrv2djqy
  namespace: shop
spec:
  host: cart.shop.svc.cluster.local
  subsets:
  - name: remote
    trafficPolicy:
      connectionPool:
        tcp:
          connectTimeout: 10s
      loadBalancer:
        localityLbSetting:
          enabled: false
        simple: LEAST_REQUEST
      outlierDetection:
        consecutive5xxErrors: 0
      tls:
        mode: ISTIO_MUTUAL
  - labels:
      version: v2
    name: version-v2
  - labels:
      version: v2
    name: version-v2-on-remote--owzjl3sd
    trafficPolicy:
      connectionPool:
        tcp:
          connectTimeout: 10s
      loadBalancer:
        localityLbSetting:
          enabled: false
        simple: LEAST_REQUEST
      outlierDetection:
        consecutive5xxErrors: 0
      tls:
        mode: ISTIO_MUTUAL
  trafficPolicy:
    connectionPool:
      tcp:
        maxConnections: 9
    loadBalancer:
      simple: LEAST_REQUEST
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: istio-system
spec:
  selector:
    istio: eastwestgateway
  servers:
  - hosts:
    - cart.shop.svc.cluster.local
    port:
      name: tls
      number: 15443
      protocol: TLS
    tls:
      mode: AUTO_PASSTHROUGH
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - cart.shop.mesh.internal
  http:
  - match:
    - port: 80
    name: slow
    route:
    - destination:
        host: cart.shop.svc.cluster.local
        port:
          number: 80
    timeout: 7s
  - match:
    - port: 9090
    name: slow
    route:
    - destination:
        host: cart.shop.svc.cluster.local
        port:
          number: 9090
    timeout: 7s
  tcp:
  - match:
    - port: 5432
    route:
    - destination:
        host: cart.shop.svc.cluster.local
        port:
          number: 5432
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-service-bfgpimlgzrv2djqy
  namespace: shop
spec:
  hosts:
  - cart.shop.svc.cluster.local
  http:
  - match:
    - port: 80
    name: slow
    route:
    - destination:
        host: cart.shop.svc.cluster.local
        port:
          number: 80
    timeout: 7s
  - match:
    - port: 9090
    name: slow
    route:
    - destination:
        host: cart.shop.svc.cluster.local
        port:
          number: 9090
    timeout: 7s
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|5432||cart.shop.mesh.internal
        service: cart.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|5432||cart.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||cart.shop.mesh.internal
        service: cart.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||cart.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|9090||cart.shop.mesh.internal
        service: cart.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|9090||cart.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: shop
spec:
  mtls:
    mode: STRICT
  portLevelMtls:
    "9090":
      mode: PERMISSIVE
  selector:
    matchLabels:
      app: cart
---
apiVersion: security.istio.io/v1
kind: RequestAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: shop
spec:
  jwtRules:
  - issuer: staff
    jwksUri: https://staff.example/keys
  selector:
    matchLabels:
      app: cart
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-allow-45gvbvqpjwdxry75
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/*
    to:
    - operation:
        ports:
        - "5432"
        - "8080"
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/*
    to:
    - operation:
        ports:
        - "5432"
        - "8080"
  selector:
    matchLabels:
      app: cart
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-metrics-kj35t6lmvbdbevkb
  namespace: shop
spec:
  mtls:
    mode: STRICT
  portLevelMtls:
    "9090":
      mode: PERMISSIVE
  selector:
    matchLabels:
      app: cart
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-metrics-allow-6m3biiqqz46wbm4k
  namespace: shop
spec:
  rules:
  - to:
    - operation:
        ports:
        - "9090"
  selector:
    matchLabels:
      app: cart
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-pqdo5gtxf5qbckxn
  namespace: shop
spec:
  mtls:
    mode: STRICT
  portLevelMtls:
    "9090":
      mode: PERMISSIVE
  selector:
    matchLabels:
      app: cart
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-allow-222gwaqljt6q5eyc
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/*
    to:
    - operation:
        ports:
        - "8080"
  selector:
    matchLabels:
      app: cart
