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
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-ingress-soyvnzfxfc6mc5m7
  namespace: istio-ingress
spec:
  selector:
    istio: ingress
  servers:
  - hosts:
    - ./api.example.com
    - ./www.example.com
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
  name: mw-shop-prod-api-external-ingress-soyvnzfxfc6mc5m7
  namespace: istio-ingress
spec:
  exportTo:
  - .
  gateways:
  - istio-ingress/mw-shop-prod-api-external-ingress-soyvnzfxfc6mc5m7
  hosts:
  - api.example.com
  - www.example.com
  http:
  - directResponse:
      status: 400
    match:
    - headers:
        :path:
          regex: (/api)([/?].*)?
      uri:
        regex: .*%(2[fF]|5[cC]).*
  - match:
    - headers:
        :path:
          regex: (/api)([/?].*)?
    route:
    - destination:
        host: api.shop.svc.cluster.local
        port:
          number: 80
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
        - cluster.local/ns/shop/sa/api
  - from:
    - source:
        principals:
        - cluster.local/ns/istio-ingress/sa/*
  selector:
    matchLabels:
      app: api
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
  - dnsName: api.example.com
    recordType: A
    targets:
    - 203.0.113.10
  - dnsName: www.example.com
    recordType: A
    targets:
    - 203.0.113.10
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-external-ingress-ajkkfmygwi5sazji
  namespace: istio-ingress
spec:
  selector:
    istio: ingress
  servers:
  - hosts:
    - ./example.com
    - ./shop.example.com
    - ./shop.example.net
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-external-ingress-2-amhlcmxoymfxkb6n
  namespace: istio-ingress
spec:
  exportTo:
  - .
  gateways:
  - istio-ingress/mw-shop-prod-api-external-ingress-soyvnzfxfc6mc5m7
  hosts:
  - www.example.com
  http:
  - match:
    - withoutHeaders:
        :path:
          regex: (/api)([/?].*)?
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-external-ingress-ajkkfmygwi5sazji
  namespace: istio-ingress
spec:
  exportTo:
  - .
  gateways:
  - istio-ingress/mw-shop-prod-web-external-ingress-ajkkfmygwi5sazji
  hosts:
  - example.com
  - shop.example.com
  - shop.example.net
  http:
  - route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 80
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
  selector:
    matchLabels:
      app: web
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
        - cluster.local/ns/shop/sa/web
  - from:
    - source:
        principals:
        - cluster.local/ns/istio-ingress/sa/*
  selector:
    matchLabels:
      app: web
---
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-external-5qviczkrjoj4hu5u
  namespace: shop
spec:
  endpoints:
  - dnsName: example.com
    recordType: A
    targets:
    - 203.0.113.10
  - dnsName: shop.example.com
    recordType: A
    targets:
    - 203.0.113.10
  - dnsName: www.example.com
    recordType: A
    targets:
    - 203.0.113.10
