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
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/bare
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bare-service-4mq7xwohqfnob3mz
  namespace: shop
spec:
  host: bare.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: DISABLE
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-bblvyfnmzp2oximd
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
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-bblvyfnmzp2oximd
  namespace: shop
spec:
  exportTo:
  - .
  host: cart.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-external-ingress-7rhrv4eskwoejcqh
  namespace: istio-system
spec:
  selector:
    istio: ingress
  servers:
  - hosts:
    - ./cart.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-external-ingress-7rhrv4eskwoejcqh
  namespace: istio-system
spec:
  exportTo:
  - .
  gateways:
  - istio-system/mw-shop-prod-cart-external-ingress-7rhrv4eskwoejcqh
  hosts:
  - cart.example.com
  http:
  - route:
    - destination:
        host: cart.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-bblvyfnmzp2oximd
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - cart.shop.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: cart.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-audit-c7dygpellejfreum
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
          access_log:
          - filter:
              or_filter:
                filters:
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.http.rbac
                      path:
                      - key: istio_dry_run_allow_shadow_engine_result
                      value:
                        string_match:
                          exact: denied
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.http.rbac
                      path:
                      - key: istio_dry_run_deny_shadow_engine_result
                      value:
                        string_match:
                          exact: denied
            name: envoy.access_loggers.file
            typed_config:
              '@type': type.googleapis.com/envoy.extensions.access_loggers.file.v3.FileAccessLog
              log_format:
                text_format_source:
                  inline_string: |
                    [%START_TIME%] meshwright audit: would refuse %DOWNSTREAM_PEER_URI_SAN% from %DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT% to shop/server at port %DOWNSTREAM_LOCAL_PORT%: %REQ(:METHOD)% %REQ(:PATH)%
              path: /dev/stdout
  - applyTo: NETWORK_FILTER
    match:
      context: SIDECAR_INBOUND
      listener:
        filterChain:
          filter:
            name: envoy.filters.network.tcp_proxy
    patch:
      operation: MERGE
      value:
        typed_config:
          '@type': type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
          access_log:
          - filter:
              or_filter:
                filters:
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.network.rbac
                      path:
                      - key: istio_dry_run_allow_shadow_engine_result
                      value:
                        string_match:
                          exact: denied
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.network.rbac
                      path:
                      - key: istio_dry_run_deny_shadow_engine_result
                      value:
                        string_match:
                          exact: denied
            name: envoy.access_loggers.file
            typed_config:
              '@type': type.googleapis.com/envoy.extensions.access_loggers.file.v3.FileAccessLog
              log_format:
                text_format_source:
                  inline_string: |
                    [%START_TIME%] meshwright audit: would refuse %DOWNSTREAM_PEER_URI_SAN% from %DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT% to shop/server at port %DOWNSTREAM_LOCAL_PORT%
              path: /dev/stdout
          access_log_options:
            access_log_flush_interval: 30s
  workloadSelector:
    labels:
      app: cart
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-bblvyfnmzp2oximd
  namespace: shop
spec:
  configPatches:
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
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    istio.io/dry-run: "true"
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-audit-open-jiwcvlmaegegbd2z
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
kind: AuthorizationPolicy
metadata:
  annotations:
    istio.io/dry-run: "true"
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-ops-audit-allow-nwecqxhl6onwvw3x
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/ops
    to:
    - operation:
        ports:
        - "80"
  selector:
    matchLabels:
      app: cart
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    istio.io/dry-run: "true"
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-ops-audit-deny-jc7doyvygo6evmvl
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/ops
    to:
    - operation:
        methods:
        - DELETE
  selector:
    matchLabels:
      app: cart
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    istio.io/dry-run: "true"
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-partner-audit-allow-cd4jip2bp5xjd77t
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/istio-system/sa/*
    to:
    - operation:
        ports:
        - "80"
    when:
    - key: remote.ip
      values:
      - 198.51.100.0/24
  selector:
    matchLabels:
      app: cart
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    istio.io/dry-run: "true"
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-web-audit-allow-cooun3srgp7omvie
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
        paths:
        - /items/*
        ports:
        - "80"
  selector:
    matchLabels:
      app: cart
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-audit-bibluropxnp5n5re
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
          access_log:
          - filter:
              or_filter:
                filters:
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.http.rbac
                      path:
                      - key: istio_dry_run_allow_shadow_engine_result
                      value:
                        string_match:
                          exact: denied
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.http.rbac
                      path:
                      - key: istio_dry_run_deny_shadow_engine_result
                      value:
                        string_match:
                          exact: denied
            name: envoy.access_loggers.file
            typed_config:
              '@type': type.googleapis.com/envoy.extensions.access_loggers.file.v3.FileAccessLog
              log_format:
                text_format_source:
                  inline_string: |
                    [%START_TIME%] meshwright audit: would refuse %DOWNSTREAM_PEER_URI_SAN% from %DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT% to shop/server at port %DOWNSTREAM_LOCAL_PORT%: %REQ(:METHOD)% %REQ(:PATH)%
              path: /dev/stdout
  - applyTo: NETWORK_FILTER
    match:
      context: SIDECAR_INBOUND
      listener:
        filterChain:
          filter:
            name: envoy.filters.network.tcp_proxy
    patch:
      operation: MERGE
      value:
        typed_config:
          '@type': type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
          access_log:
          - filter:
              or_filter:
                filters:
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.network.rbac
                      path:
                      - key: istio_dry_run_allow_shadow_engine_result
                      value:
                        string_match:
                          exact: denied
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.network.rbac
                      path:
                      - key: istio_dry_run_deny_shadow_engine_result
                      value:
                        string_match:
                          exact: denied
            name: envoy.access_loggers.file
            typed_config:
              '@type': type.googleapis.com/envoy.extensions.access_loggers.file.v3.FileAccessLog
              log_format:
                text_format_source:
                  inline_string: |
                    [%START_TIME%] meshwright audit: would refuse %DOWNSTREAM_PEER_URI_SAN% from %DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT% to shop/server at port %DOWNSTREAM_LOCAL_PORT%
              path: /dev/stdout
          access_log_options:
            access_log_flush_interval: 30s
  workloadSelector:
    labels:
      app: db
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
  - to:
    - operation:
        ports:
        - "5432"
  selector:
    matchLabels:
      app: db
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    istio.io/dry-run: "true"
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-audit-allow-4ppx4vk6vo73azen
  namespace: shop
spec:
  selector:
    matchLabels:
      app: db
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    istio.io/dry-run: "true"
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-audit-open-gxem7afdomxmrzkd
  namespace: shop
spec:
  rules:
  - to:
    - operation:
        ports:
        - "80"
  selector:
    matchLabels:
      app: db
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db-admin
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-admin-2jiz3p3ettocecz4
  namespace: shop
spec:
  mtls:
    mode: STRICT
  portLevelMtls:
    "5432":
      mode: PERMISSIVE
  selector:
    matchLabels:
      app: db
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db-admin
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-admin-allow-zpuk2b7bp6naeyco
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - nobody.invalid/ns/none/sa/none
  selector:
    matchLabels:
      app: db
