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
    meshwright.io/intents: service/shop/prod/ratings
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-ratings-n7o2pinmoy2vi4t6
  namespace: front
spec:
  addresses:
  - 240.241.198.194
  endpoints:
  - address: ratings.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - ratings.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-9080
    number: 9080
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/ratings
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-ratings-n7o2pinmoy2vi4t6
  namespace: front
spec:
  exportTo:
  - .
  host: ratings.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/ratings
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-ratings-gateway-qsseheqppswzumll
  namespace: istio-system
spec:
  exportTo:
  - .
  host: ratings.shop.svc.cluster.local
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
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/ratings
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-ratings-n7o2pinmoy2vi4t6
  namespace: istio-system
spec:
  selector:
    istio: eastwestgateway
  servers:
  - hosts:
    - ratings.shop.svc.cluster.local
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
    meshwright.io/intents: service/shop/prod/ratings
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-ratings-n7o2pinmoy2vi4t6
  namespace: front
spec:
  exportTo:
  - .
  hosts:
  - ratings.shop.mesh.internal
  http:
  - match:
    - port: 9080
    route:
    - destination:
        host: ratings.shop.svc.cluster.local
        port:
          number: 9080
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/ratings
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-ratings-n7o2pinmoy2vi4t6
  namespace: front
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|9080||ratings.shop.mesh.internal
        service: ratings.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|9080||ratings.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/ratings
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-ratings-n7o2pinmoy2vi4t6
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: ratings
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/ratings
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-ratings-allow-pvaiukyy6h4bqs2y
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/front/sa/*
  selector:
    matchLabels:
      app: ratings
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-alias-eue2qgltd5ukagw6
  namespace: back
spec:
  addresses:
  - 240.241.83.116
  exportTo:
  - .
  hosts:
  - reviews.shop.svc.cluster.local
  location: MESH_INTERNAL
  ports:
  - name: http-9080
    number: 9080
    protocol: HTTP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: back
spec:
  addresses:
  - 240.241.83.116
  endpoints:
  - address: 192.0.2.10
    labels:
      security.istio.io/tlsMode: istio
    locality: eu/eu-1
    network: net-a
    ports:
      http-9080: 15443
  exportTo:
  - .
  hosts:
  - reviews.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-9080
    number: 9080
    protocol: HTTP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-alias-eue2qgltd5ukagw6
  namespace: front
spec:
  addresses:
  - 240.241.83.116
  exportTo:
  - .
  hosts:
  - reviews.shop.svc.cluster.local
  location: MESH_INTERNAL
  ports:
  - name: http-9080
    number: 9080
    protocol: HTTP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: front
spec:
  addresses:
  - 240.241.83.116
  endpoints:
  - address: 192.0.2.10
    labels:
      security.istio.io/tlsMode: istio
    locality: eu/eu-1
    network: net-a
    ports:
      http-9080: 15443
  exportTo:
  - .
  hosts:
  - reviews.shop.mesh.internal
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
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: back
spec:
  exportTo:
  - .
  host: reviews.shop.mesh.internal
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
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: front
spec:
  exportTo:
  - .
  host: reviews.shop.mesh.internal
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
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: back
spec:
  exportTo:
  - .
  hosts:
  - reviews.shop.mesh.internal
  - reviews.shop.svc.cluster.local
  http:
  - match:
    - port: 9080
    name: copy
    route:
    - destination:
        host: reviews.shop.mesh.internal
        port:
          number: 9080
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: front
spec:
  exportTo:
  - .
  hosts:
  - reviews.shop.mesh.internal
  - reviews.shop.svc.cluster.local
  http:
  - match:
    - port: 9080
    mirror:
      host: ratings.shop.mesh.internal
      port:
        number: 9080
    mirrorPercentage:
      value: 5
    name: copy
    route:
    - destination:
        host: reviews.shop.mesh.internal
        port:
          number: 9080
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: back
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        service: reviews.shop.mesh.internal
    patch:
      operation: MERGE
      value:
        upstream_bind_config:
          socket_options:
          - description: TCP_USER_TIMEOUT
            int_value: 30000
            level: 6
            name: 18
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: front
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        service: reviews.shop.mesh.internal
    patch:
      operation: MERGE
      value:
        upstream_bind_config:
          socket_options:
          - description: TCP_USER_TIMEOUT
            int_value: 30000
            level: 6
            name: 18
