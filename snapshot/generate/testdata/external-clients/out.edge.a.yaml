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
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-service-yy3ichwjpzuk7mhr
  namespace: shop
spec:
  host: api.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
      sni: api.shop.svc.cluster.local
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-in-3jgpveam5k7kdikc
  namespace: edge
spec:
  selector:
    istio: in
  servers:
  - hosts:
    - ./api.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-in-3jgpveam5k7kdikc
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-api-external-in-3jgpveam5k7kdikc
  hosts:
  - api.example.com
  http:
  - route:
    - destination:
        host: api.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
    meshwright.io/policy-filter: "true"
  name: mw-shop-prod-api-paths-jwjlam7zr3euctw4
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
      app: api
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-o35ng3v4rmupqzxw
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: api
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-allow-qheylunpzver5hln
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
    when:
    - key: remote.ip
      values:
      - 203.0.113.0/24
  selector:
    matchLabels:
      app: api
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-office-deny-6h5uxxiscainfenx
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
    to:
    - operation:
        paths:
        - /admin
        - /admin/*
        - /admin;*
    when:
    - key: remote.ip
      values:
      - 203.0.113.0/24
  selector:
    matchLabels:
      app: api
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/legacy
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-legacy-vaxlcvitvlksturo
  namespace: shop
spec:
  ingress:
  - from:
    - ipBlock:
        cidr: 203.0.113.0/24
    ports:
    - port: 8080
      protocol: TCP
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: edge
      podSelector:
        matchLabels:
          istio: in
    ports:
    - port: 8080
      protocol: TCP
  podSelector:
    matchLabels:
      app: legacy
  policyTypes:
  - Ingress
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/legacy
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-legacy-service-3ilwdfan7b64b62e
  namespace: shop
spec:
  host: legacy.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: DISABLE
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/legacy
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-legacy-external-in-g6abr7rc4y6gewwm
  namespace: edge
spec:
  selector:
    istio: in
  servers:
  - hosts:
    - ./legacy.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/legacy
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-legacy-external-in-g6abr7rc4y6gewwm
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-legacy-external-in-g6abr7rc4y6gewwm
  hosts:
  - legacy.example.com
  http:
  - directResponse:
      status: 403
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/orders
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-orders-service-fx56uuqkx4p5o3k7
  namespace: shop
spec:
  host: orders.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
      sni: orders.shop.svc.cluster.local
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/orders
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-orders-external-in-zfwsdflu6r3hf7qs
  namespace: edge
spec:
  selector:
    istio: in
  servers:
  - hosts:
    - ./orders.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/orders
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-orders-external-in-zfwsdflu6r3hf7qs
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-orders-external-in-zfwsdflu6r3hf7qs
  hosts:
  - orders.example.com
  http:
  - route:
    - destination:
        host: orders.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/orders
  labels:
    app.kubernetes.io/managed-by: meshwright
    meshwright.io/policy-filter: "true"
  name: mw-shop-prod-orders-paths-bkd2rymf3vvii5xi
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
      app: orders
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/orders
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-orders-wjlmg7jjuqlbgtuc
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: orders
---
apiVersion: security.istio.io/v1
kind: RequestAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/orders
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-orders-wjlmg7jjuqlbgtuc
  namespace: shop
spec:
  jwtRules:
  - issuer: https://id.example
    jwksUri: https://id.example/keys
  selector:
    matchLabels:
      app: orders
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/orders
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-orders-allow-adowc3bi6epir652
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
    to:
    - operation:
        methods:
        - GET
        paths:
        - /health
    when:
    - key: remote.ip
      values:
      - 0.0.0.0/0
      - ::/0
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
        requestPrincipals:
        - https://id.example/*
    when:
    - key: remote.ip
      values:
      - 0.0.0.0/0
      - ::/0
  selector:
    matchLabels:
      app: orders
