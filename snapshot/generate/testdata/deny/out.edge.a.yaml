apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: shop
spec: {}
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-vvasrh6vufzwmr5t
  namespace: shop
spec:
  addresses:
  - 240.241.83.116
  endpoints:
  - address: reviews.shop.svc.cluster.local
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-service-pq5pyyhs65v7rwem
  namespace: shop
spec:
  host: reviews.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-vvasrh6vufzwmr5t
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
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-vvasrh6vufzwmr5t
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - reviews.shop.mesh.internal
  http:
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
    meshwright.io/policy-filter: "true"
  name: mw-shop-prod-reviews-paths-jjypnqtsbrr3jh4g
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-vvasrh6vufzwmr5t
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-bot-allow-w752ud75wxgt6tjo
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/bot
  selector:
    matchLabels:
      app: reviews
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-bot-deny-qfg4ashwoqctwqsa
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/bot
    to:
    - operation:
        methods:
        - DELETE
        - POST
        - PUT
  selector:
    matchLabels:
      app: reviews
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-new-allow-iwnhoh7ueqzmknpo
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/*
  selector:
    matchLabels:
      app: reviews
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-web-allow-kwh7n3jk2ucq6jif
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/web
    to:
    - operation:
        methods:
        - GET
        - POST
  selector:
    matchLabels:
      app: reviews
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-web-deny-j2t3bpnr6lknf7zd
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/web
    to:
    - operation:
        paths:
        - /admin
        - /admin/*
        - /admin;*
  selector:
    matchLabels:
      app: reviews
