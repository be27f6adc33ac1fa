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
  selector:
    matchLabels:
      app: api
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-in-3jgpveam5k7kdikc
  namespace: edge
spec:
  addresses:
  - type: Hostname
    value: in.edge.svc.cluster.local
  gatewayClassName: istio
  listeners:
  - allowedRoutes:
      kinds:
      - group: gateway.networking.k8s.io
        kind: HTTPRoute
      namespaces:
        from: Same
    hostname: www.example.com
    name: https
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: star
      mode: Terminate
  - allowedRoutes:
      kinds:
      - group: gateway.networking.k8s.io
        kind: HTTPRoute
      namespaces:
        from: Same
    hostname: www.example.com
    name: http
    port: 80
    protocol: HTTP
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-in-https-5hc3bkzxjncrvpcg
  namespace: edge
spec:
  hostnames:
  - www.example.com
  parentRefs:
  - name: mw-shop-prod-api-external-in-3jgpveam5k7kdikc
    sectionName: https
  rules:
  - backendRefs:
    - name: api
      namespace: shop
      port: 8080
    matches:
    - path:
        type: PathPrefix
        value: /api
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-redirect-in-aumhtm4ennryjrau
  namespace: edge
spec:
  hostnames:
  - www.example.com
  parentRefs:
  - name: mw-shop-prod-api-external-in-3jgpveam5k7kdikc
    sectionName: http
  rules:
  - filters:
    - requestRedirect:
        port: 443
        scheme: https
        statusCode: 301
      type: RequestRedirect
---
apiVersion: gateway.networking.k8s.io/v1beta1
kind: ReferenceGrant
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-drj37ygwfmkaebcs
  namespace: shop
spec:
  from:
  - group: gateway.networking.k8s.io
    kind: HTTPRoute
    namespace: edge
  to:
  - group: ""
    kind: Service
    name: api
---
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-drj37ygwfmkaebcs
  namespace: shop
spec:
  endpoints:
  - dnsName: www.example.com
    recordType: A
    targets:
    - 198.51.100.1
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/help
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-help-external-in-3wqtuvyub22t5aj2
  namespace: edge
spec:
  selector:
    istio: in
  servers:
  - hosts:
    - ./help.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/help
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-help-external-in-3wqtuvyub22t5aj2
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-help-external-in-3wqtuvyub22t5aj2
  hosts:
  - help.example.com
  http:
  - match:
    - withoutHeaders:
        :path:
          regex: (/search)([/?].*)?
    route:
    - destination:
        host: help.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/help
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-help-wqdqh3coajp62443
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: help
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/help
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-help-allow-shvhmmpfvglkhm4o
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: help
---
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/help
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-help-external-lrtm53pofxz3h3yb
  namespace: shop
spec:
  endpoints:
  - dnsName: help.example.com
    recordType: A
    targets:
    - 198.51.100.1
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-service-vj2iwcz4gznqpvn3
  namespace: shop
spec:
  exportTo:
  - shop
  hosts:
  - pages.shop.svc.cluster.local
  http:
  - headers:
      request:
        set:
          x-tier: beta
    match:
    - headers:
        x-beta:
          exact: "yes"
      port: 8080
    name: beta
    route:
    - destination:
        host: pages.shop.svc.cluster.local
        port:
          number: 8080
  - match:
    - port: 8080
    route:
    - destination:
        host: pages.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-guanvisndwhbcrou
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: pages
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-allow-qw52kb5khrrthjj3
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: pages
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-external-in-https-l657etm62eppgbwe
  namespace: edge
spec:
  hostnames:
  - www.example.com
  parentRefs:
  - name: mw-shop-prod-api-external-in-3jgpveam5k7kdikc
    sectionName: https
  rules:
  - backendRefs:
    - name: pages
      namespace: shop
      port: 8080
    filters:
    - requestHeaderModifier:
        set:
        - name: x-tier
          value: beta
      type: RequestHeaderModifier
    matches:
    - headers:
      - name: x-beta
        type: Exact
        value: "yes"
      path:
        type: PathPrefix
        value: /
  - backendRefs:
    - name: pages
      namespace: shop
      port: 8080
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1beta1
kind: ReferenceGrant
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-external-wkxdlpdwc6ay5n6j
  namespace: shop
spec:
  from:
  - group: gateway.networking.k8s.io
    kind: HTTPRoute
    namespace: edge
  to:
  - group: ""
    kind: Service
    name: pages
---
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-external-wkxdlpdwc6ay5n6j
  namespace: shop
spec:
  endpoints:
  - dnsName: www.example.com
    recordType: A
    targets:
    - 198.51.100.1
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/search
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-search-external-in-6uhtyt6iy2vqd2h7
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-help-external-in-3wqtuvyub22t5aj2
  hosts:
  - help.example.com
  http:
  - directResponse:
      status: 400
    match:
    - headers:
        :path:
          regex: (/search)([/?].*)?
      uri:
        regex: .*%(2[fF]|5[cC]).*
  - match:
    - headers:
        :path:
          regex: (/search)([/?].*)?
    name: retry
    retries:
      attempts: 2
    route:
    - destination:
        host: search.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/search
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-search-service-t7dmr7taam2c4rkd
  namespace: shop
spec:
  exportTo:
  - shop
  hosts:
  - search.shop.svc.cluster.local
  http:
  - match:
    - port: 8080
    name: retry
    retries:
      attempts: 2
    route:
    - destination:
        host: search.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/search
  labels:
    app.kubernetes.io/managed-by: meshwright
    meshwright.io/policy-filter: "true"
  name: mw-shop-prod-search-paths-kkmjxeaj7iwuyuts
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
      app: search
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/search
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-search-35bruapkc6ybrmrz
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: search
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/search
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-search-allow-uukxwnlfkhqrwm67
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: search
---
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/search
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-search-external-mjdorieb5x4eor45
  namespace: shop
spec:
  endpoints:
  - dnsName: help.example.com
    recordType: A
    targets:
    - 198.51.100.1
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-oh5xyh7d3vv7ufrt
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: stores
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-allow-hwcxteuhmspkttri
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: stores
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-external-in-lou3qeuyxx6otr56
  namespace: edge
spec:
  addresses:
  - type: Hostname
    value: in.edge.svc.cluster.local
  gatewayClassName: istio
  listeners:
  - allowedRoutes:
      kinds:
      - group: gateway.networking.k8s.io
        kind: HTTPRoute
      namespaces:
        from: Same
    hostname: '*.stores.example.com'
    name: http
    port: 80
    protocol: HTTP
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-external-in-http-v4rmurd4ajogezsz
  namespace: edge
spec:
  hostnames:
  - '*.stores.example.com'
  parentRefs:
  - name: mw-shop-prod-stores-external-in-lou3qeuyxx6otr56
    sectionName: http
  rules:
  - backendRefs:
    - name: stores
      namespace: shop
      port: 8080
---
apiVersion: gateway.networking.k8s.io/v1beta1
kind: ReferenceGrant
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-external-5j5gu3ipywd2ltvr
  namespace: shop
spec:
  from:
  - group: gateway.networking.k8s.io
    kind: HTTPRoute
    namespace: edge
  to:
  - group: ""
    kind: Service
    name: stores
---
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-external-5j5gu3ipywd2ltvr
  namespace: shop
spec:
  endpoints:
  - dnsName: '*.stores.example.com'
    recordType: A
    targets:
    - 198.51.100.1
