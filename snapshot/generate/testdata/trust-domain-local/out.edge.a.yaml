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
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: shop
spec:
  addresses:
  - 240.241.83.116
  endpoints:
  - address: reviews.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - reviews.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-gateway-zhjb5n63alc2ckwd
  namespace: istio-system
spec:
  exportTo:
  - .
  host: reviews.shop.svc.cluster.local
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
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: shop
spec:
  exportTo:
  - .
  host: reviews.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: istio-system
spec:
  selector:
    istio: eastwestgateway
  servers:
  - hosts:
    - reviews.shop.svc.cluster.local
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
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - reviews.shop.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: reviews.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||reviews.shop.mesh.internal
        service: reviews.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||reviews.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
    meshwright.io/policy-filter: "true"
  name: mw-shop-prod-reviews-paths-slxkmyd7t6bpkzy7
  namespace: shop
spec:
  configPatches:
  - applyTo: NETWORK_FILTER
    match:
      context: SIDECAR_INBOUND
      listener:
        filterChain:
          filter:
            name: envoy.filters.network.http_connection_manager
    patch:
      operation: MERGE
      value:
        typed_config:
          '@type': type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          merge_slashes: true
          normalize_path: true
          path_with_escaped_slashes_action: REJECT_REQUEST
  workloadSelector:
    labels:
      app: reviews
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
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
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-abroad-deny-nnjp7evi6vg7txic
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        principals:
        - '*/ns/shop/sa/abroad'
    to:
    - operation:
        paths:
        - /admin/*
        - /admin;*
    when:
    - key: source.principal
      values:
      - cluster.local/*
  selector:
    matchLabels:
      app: reviews
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-allow-galkjl5ixmejow7d
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - '*/ns/shop/sa/abroad'
    to:
    - operation:
        methods:
        - GET
    when:
    - key: source.principal
      values:
      - cluster.local/*
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/everywhere
        - depots.example/ns/shop/sa/everywhere
    to:
    - operation:
        methods:
        - GET
  - from:
    - source:
        principals:
        - '*/ns/shop/sa/everywhere'
    to:
    - operation:
        methods:
        - GET
    when:
    - key: source.principal
      values:
      - cluster.local/*
  selector:
    matchLabels:
      app: reviews
