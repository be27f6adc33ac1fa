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
  namespace: back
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
  - name: http-9080
    number: 9080
    protocol: HTTP
  resolution: DNS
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
  - address: reviews.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - reviews.shop.mesh.internal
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
  namespace: back
spec:
  exportTo:
  - .
  hosts:
  - reviews.shop.mesh.internal
  http:
  - match:
    - headers:
        x-beta:
          exact: "1"
      port: 9080
      sourceLabels:
        app: web
    name: beta
    route:
    - destination:
        host: reviews.shop.svc.cluster.local
        port:
          number: 9080
    timeout: 1s
  - match:
    - port: 9080
    route:
    - destination:
        host: reviews.shop.svc.cluster.local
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
  http:
  - match:
    - headers:
        x-beta:
          exact: "1"
      port: 9080
      sourceLabels:
        app: web
    name: beta
    route:
    - destination:
        host: reviews.shop.svc.cluster.local
        port:
          number: 9080
    timeout: 1s
  - match:
    - port: 9080
    route:
    - destination:
        host: reviews.shop.svc.cluster.local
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
  name: mw-shop-prod-reviews-service-fftu7he337k6njwz
  namespace: shop
spec:
  exportTo:
  - back
  - front
  - shop
  hosts:
  - reviews.shop.svc.cluster.local
  http:
  - match:
    - headers:
        x-beta:
          exact: "1"
      port: 9080
      sourceLabels:
        app: web
      sourceNamespace: back
    - headers:
        x-beta:
          exact: "1"
      port: 9080
      sourceLabels:
        app: web
      sourceNamespace: front
    name: beta
    route:
    - destination:
        host: reviews.shop.svc.cluster.local
        port:
          number: 9080
    timeout: 1s
  - match:
    - port: 9080
    route:
    - destination:
        host: reviews.shop.svc.cluster.local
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
        name: outbound|9080||reviews.shop.mesh.internal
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
            - outbound|9080||reviews.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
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
        name: outbound|9080||reviews.shop.mesh.internal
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
            - outbound|9080||reviews.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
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
  name: mw-shop-prod-reviews-allow-galkjl5ixmejow7d
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/front/sa/*
  - from:
    - source:
        principals:
        - cluster.local/ns/back/sa/*
        - cluster.local/ns/front/sa/*
  selector:
    matchLabels:
      app: reviews
