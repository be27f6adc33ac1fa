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
  name: mw-shop-prod-api-redirect-ingress-j66pqecdriiyk4rp
  namespace: istio-ingress
spec:
  selector:
    istio: ingress
  servers:
  - hosts:
    - ./www.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-www-external-ingress-rq3adaop2zjtnjc2
  namespace: istio-ingress
spec:
  selector:
    istio: ingress
  servers:
  - hosts:
    - ./example.com
    - ./www.example.com
    port:
      name: https
      number: 443
      protocol: HTTPS
    tls:
      credentialName: www
      mode: SIMPLE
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
  - istio-ingress/mw-www-external-ingress-rq3adaop2zjtnjc2
  hosts:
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
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-redirect-ingress-j66pqecdriiyk4rp
  namespace: istio-ingress
spec:
  exportTo:
  - .
  gateways:
  - istio-ingress/mw-shop-prod-api-redirect-ingress-j66pqecdriiyk4rp
  hosts:
  - www.example.com
  http:
  - redirect:
      port: 443
      scheme: https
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
  - dnsName: www.example.com
    recordType: A
    targets:
    - 203.0.113.10
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-service-khws6hv4ko3yklap
  namespace: shop
spec:
  host: vault.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
      sni: vault.shop.svc.cluster.local
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-external-ingress-t57eoulnp3tu6ljm
  namespace: istio-ingress
spec:
  selector:
    istio: ingress
  servers:
  - hosts:
    - ./safe.example.com
    - ./vault.example.com
    port:
      name: https
      number: 443
      protocol: TLS
    tls:
      mode: PASSTHROUGH
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-external-ingress-t57eoulnp3tu6ljm
  namespace: istio-ingress
spec:
  exportTo:
  - .
  gateways:
  - istio-ingress/mw-shop-prod-vault-external-ingress-t57eoulnp3tu6ljm
  hosts:
  - safe.example.com
  - vault.example.com
  tls:
  - match:
    - port: 443
      sniHosts:
      - safe.example.com
      - vault.example.com
    route:
    - destination:
        host: vault.shop.svc.cluster.local
        port:
          number: 8443
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-mq3ju2qd7je6g2of
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: vault
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-external-ingress-t57eoulnp3tu6ljm
  namespace: istio-ingress
spec:
  action: DENY
  rules:
  - from:
    - source:
        notRemoteIpBlocks:
        - 198.51.100.0/24
    when:
    - key: connection.sni
      values:
      - safe.example.com
      - vault.example.com
  selector:
    matchLabels:
      istio: ingress
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-allow-2u4a7b4uxhlxazv2
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/vault
  - from:
    - source:
        principals:
        - cluster.local/ns/istio-ingress/sa/*
  selector:
    matchLabels:
      app: vault
---
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-external-t3wcjp5yuhqo3ad6
  namespace: shop
spec:
  endpoints:
  - dnsName: safe.example.com
    recordType: A
    targets:
    - 203.0.113.10
  - dnsName: vault.example.com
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
  name: mw-shop-prod-web-redirect-ingress-qtsvw7fiwv6mnntx
  namespace: istio-ingress
spec:
  selector:
    istio: ingress
  servers:
  - hosts:
    - ./example.com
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
  - istio-ingress/mw-www-external-ingress-rq3adaop2zjtnjc2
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
  - istio-ingress/mw-www-external-ingress-rq3adaop2zjtnjc2
  hosts:
  - example.com
  http:
  - route:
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
  name: mw-shop-prod-web-redirect-ingress-qtsvw7fiwv6mnntx
  namespace: istio-ingress
spec:
  exportTo:
  - .
  gateways:
  - istio-ingress/mw-shop-prod-web-redirect-ingress-qtsvw7fiwv6mnntx
  hosts:
  - example.com
  http:
  - redirect:
      port: 443
      scheme: https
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
  - dnsName: www.example.com
    recordType: A
    targets:
    - 203.0.113.10
