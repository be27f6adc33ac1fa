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
    meshwright.io/intents: service/shop/prod/headless
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-headless-gateway-qx4kpj7ggrvupo6o
  namespace: istio-system
spec:
  exportTo:
  - .
  host: headless.shop.svc.cluster.local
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
  trafficPolicy:
    loadBalancer:
      simple: RANDOM
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/headless
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-headless-service-z3rhshds6vvtbc6g
  namespace: shop
spec:
  host: headless.shop.svc.cluster.local
  trafficPolicy:
    loadBalancer:
      simple: RANDOM
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/headless
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-headless-4fbxwrvrrzutb2os
  namespace: istio-system
spec:
  selector:
    istio: eastwest
  servers:
  - hosts:
    - headless.shop.svc.cluster.local
    port:
      name: tls
      number: 15443
      protocol: TLS
    tls:
      mode: AUTO_PASSTHROUGH
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/headless
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-headless-4fbxwrvrrzutb2os
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: headless
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/headless
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-headless-allow-wc7ikoalo3ag3u57
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/far
    to:
    - operation:
        ports:
        - "8080"
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/server
  selector:
    matchLabels:
      app: headless
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/legacy
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: legacy
  namespace: shop
spec:
  ports:
  - name: http-80
    port: 80
    protocol: TCP
    targetPort: 8080
  selector:
    app: legacy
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
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: shop
      podSelector:
        matchLabels:
          app: near
    ports:
    - port: 8080
      protocol: TCP
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: shop
      podSelector:
        matchLabels:
          app: legacy
  podSelector:
    matchLabels:
      app: legacy
  policyTypes:
  - Ingress
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/local
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-local-chj6ki5aqxdvacxs
  namespace: shop
spec:
  addresses:
  - 240.241.121.81
  endpoints:
  - address: local.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - local.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: DNS
  subjectAltNames:
  - spiffe://cluster.local/ns/shop/sa/server
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/local
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-local-chj6ki5aqxdvacxs
  namespace: shop
spec:
  exportTo:
  - .
  host: local.shop.mesh.internal
  trafficPolicy:
    loadBalancer:
      simple: RANDOM
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/local
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-local-service-kmrmbde6gozch6kq
  namespace: shop
spec:
  host: local.shop.svc.cluster.local
  subsets:
  - labels:
      version: v1
    name: version-v1
  - labels:
      version: v2
    name: version-v2
  trafficPolicy:
    loadBalancer:
      simple: RANDOM
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/local
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-local-chj6ki5aqxdvacxs
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - local.shop.mesh.internal
  http:
  - match:
    - port: 80
      uri:
        prefix: /new
    name: canary
    route:
    - destination:
        host: local.shop.svc.cluster.local
        port:
          number: 80
        subset: version-v1
      weight: 90
    - destination:
        host: local.shop.svc.cluster.local
        port:
          number: 80
        subset: version-v2
      weight: 10
  - match:
    - port: 80
    route:
    - destination:
        host: local.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/local
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-local-service-kmrmbde6gozch6kq
  namespace: shop
spec:
  exportTo:
  - shop
  hosts:
  - local.shop.svc.cluster.local
  http:
  - match:
    - port: 80
      uri:
        prefix: /new
    name: canary
    route:
    - destination:
        host: local.shop.svc.cluster.local
        port:
          number: 80
        subset: version-v1
      weight: 90
    - destination:
        host: local.shop.svc.cluster.local
        port:
          number: 80
        subset: version-v2
      weight: 10
  - match:
    - port: 80
    route:
    - destination:
        host: local.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/local
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-local-chj6ki5aqxdvacxs
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||local.shop.mesh.internal
        service: local.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||local.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/local
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-local-chj6ki5aqxdvacxs
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: local
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/local
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-local-allow-hi2xqnzx7cgeomtr
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/near
    to:
    - operation:
        ports:
        - "8080"
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/server
  selector:
    matchLabels:
      app: local
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/plain
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-plain-gkvufqoss476f223
  namespace: shop
spec:
  addresses:
  - 240.241.177.69
  endpoints:
  - address: plain.shop.svc.cluster.local.
  exportTo:
  - .
  hosts:
  - plain.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: DNS
  subjectAltNames:
  - spiffe://cluster.local/ns/shop/sa/server
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/plain
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-plain-gkvufqoss476f223
  namespace: shop
spec:
  exportTo:
  - .
  host: plain.shop.mesh.internal
  trafficPolicy:
    loadBalancer:
      simple: RANDOM
    tls:
      mode: DISABLE
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/plain
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-plain-service-ed5roffr2rhwjdru
  namespace: shop
spec:
  host: plain.shop.svc.cluster.local
  trafficPolicy:
    loadBalancer:
      simple: RANDOM
    tls:
      mode: DISABLE
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/plain
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-plain-gkvufqoss476f223
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - plain.shop.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: plain.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/plain
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-plain-gkvufqoss476f223
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||plain.shop.mesh.internal
        service: plain.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||plain.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/plain
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-plain-gkvufqoss476f223
  namespace: shop
spec:
  mtls:
    mode: PERMISSIVE
  selector:
    matchLabels:
      app: plain
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-public-qokb26evdc7qwkxn
  namespace: shop
spec:
  addresses:
  - 240.241.169.204
  endpoints:
  - address: public.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - public.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: DNS
  subjectAltNames:
  - spiffe://cluster.local/ns/shop/sa/server
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-public-qokb26evdc7qwkxn
  namespace: shop
spec:
  exportTo:
  - .
  host: public.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-public-external-ingress-dtxc6w25ddopwktk
  namespace: istio-system
spec:
  selector:
    istio: ingress
  servers:
  - hosts:
    - ./shop.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-public-external-ingress-dtxc6w25ddopwktk
  namespace: istio-system
spec:
  exportTo:
  - .
  gateways:
  - istio-system/mw-shop-prod-public-external-ingress-dtxc6w25ddopwktk
  hosts:
  - shop.example.com
  http:
  - route:
    - destination:
        host: public.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-public-qokb26evdc7qwkxn
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - public.shop.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: public.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-public-qokb26evdc7qwkxn
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||public.shop.mesh.internal
        service: public.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||public.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-public-qokb26evdc7qwkxn
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: public
---
apiVersion: security.istio.io/v1
kind: RequestAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-public-qokb26evdc7qwkxn
  namespace: shop
spec:
  jwtRules:
  - issuer: https://id.example.com
    jwksUri: https://id.example.com/keys
  selector:
    matchLabels:
      app: public
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-public-allow-tkijru6ro2wishet
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/near
    to:
    - operation:
        ports:
        - "8080"
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/server
  - from:
    - source:
        principals:
        - cluster.local/ns/istio-system/sa/*
        requestPrincipals:
        - https://id.example.com/*
    to:
    - operation:
        ports:
        - "8080"
  selector:
    matchLabels:
      app: public
---
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-public-external-2mjizmn2btc5agdv
  namespace: shop
spec:
  endpoints:
  - dnsName: shop.example.com
    recordType: A
    targets:
    - 203.0.113.1
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/remote
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-remote-gateway-fe5vgehrxt2mbejw
  namespace: istio-system
spec:
  exportTo:
  - .
  host: remote.shop.svc.cluster.local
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
    meshwright.io/intents: service/shop/prod/remote
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-remote-e7wcyhqlwklwzuh2
  namespace: istio-system
spec:
  selector:
    istio: eastwest
  servers:
  - hosts:
    - remote.shop.svc.cluster.local
    port:
      name: tls
      number: 15443
      protocol: TLS
    tls:
      mode: AUTO_PASSTHROUGH
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/remote
  labels:
    app.kubernetes.io/managed-by: meshwright
    meshwright.io/policy-filter: "true"
  name: mw-shop-prod-remote-paths-nrzuobexkafxtqjh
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
      app: remote
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/remote
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-remote-e7wcyhqlwklwzuh2
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: remote
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/remote
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-remote-allow-faxbqyhd3bwhuzqg
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/far
    to:
    - operation:
        methods:
        - GET
        paths:
        - /items/*
        ports:
        - "8080"
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/server
  selector:
    matchLabels:
      app: remote
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/remote
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-remote-far-deny-dflds2jsb6jjfjqw
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/far
    to:
    - operation:
        paths:
        - /items/secret
        - /items/secret/*
        - /items/secret;*
  selector:
    matchLabels:
      app: remote
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-gateway-ykhitrsjthltaqeg
  namespace: istio-system
spec:
  exportTo:
  - .
  host: spread.shop.svc.cluster.local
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
  trafficPolicy:
    loadBalancer:
      simple: RANDOM
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-service-djzzxe7v42bja3rx
  namespace: shop
spec:
  host: spread.shop.svc.cluster.local
  trafficPolicy:
    loadBalancer:
      simple: RANDOM
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-kzgowgbmh3fhrjtw
  namespace: istio-system
spec:
  selector:
    istio: eastwest
  servers:
  - hosts:
    - spread.shop.svc.cluster.local
    port:
      name: tls
      number: 15443
      protocol: TLS
    tls:
      mode: AUTO_PASSTHROUGH
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-kzgowgbmh3fhrjtw
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: spread
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-allow-opnk32qlyeq67iky
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/far
    to:
    - operation:
        ports:
        - "8080"
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/spread
  selector:
    matchLabels:
      app: spread
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/maps
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-maps-egress-ujodirs6hxqhc7te
  namespace: istio-system
spec:
  endpoints:
  - address: maps.example.net
  exportTo:
  - .
  hosts:
  - mw-shop-prod-maps-egress-ujodirs6hxqhc7te.egress.meshwright
  ports:
  - name: tls-443
    number: 443
    protocol: TLS
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/maps
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-maps-ughdpuzzxdlb6kxi
  namespace: shop
spec:
  endpoints:
  - address: egress.istio-system.svc.cluster.local.
    ports:
      tls-443: 443
  exportTo:
  - .
  hosts:
  - maps.example.net
  ports:
  - name: tls-443
    number: 443
    protocol: TLS
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/maps
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-maps-ughdpuzzxdlb6kxi
  namespace: shop
spec:
  exportTo:
  - .
  host: maps.example.net
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 443
      tls:
        mode: ISTIO_MUTUAL
        sni: mw-shop-prod-maps-egress-ujodirs6hxqhc7te.egress.meshwright
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/maps
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-maps-egress-ujodirs6hxqhc7te
  namespace: istio-system
spec:
  selector:
    istio: egress
  servers:
  - hosts:
    - mw-shop-prod-maps-egress-ujodirs6hxqhc7te.egress.meshwright
    port:
      name: tls
      number: 443
      protocol: TLS
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/maps
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-maps-egress-ujodirs6hxqhc7te
  namespace: istio-system
spec:
  exportTo:
  - .
  gateways:
  - mw-shop-prod-maps-egress-ujodirs6hxqhc7te
  hosts:
  - mw-shop-prod-maps-egress-ujodirs6hxqhc7te.egress.meshwright
  tcp:
  - route:
    - destination:
        host: mw-shop-prod-maps-egress-ujodirs6hxqhc7te.egress.meshwright
        port:
          number: 443
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/maps
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-maps-egress-ujodirs6hxqhc7te
  namespace: istio-system
spec:
  action: DENY
  rules:
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/shop/sa/near
    when:
    - key: connection.sni
      values:
      - mw-shop-prod-maps-egress-ujodirs6hxqhc7te.egress.meshwright
  selector:
    matchLabels:
      istio: egress
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-da6hyijvy7xi3vwm
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - pay.example.net
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
    targetPort: 443
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-da6hyijvy7xi3vwm
  namespace: shop
spec:
  exportTo:
  - shop
  host: pay.example.net
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 80
      tls:
        caCertificates: system
        mode: SIMPLE
        sni: pay.example.net
        subjectAltNames:
        - pay.example.net
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-selected-457otrqwccil6iuw
  namespace: shop
spec:
  exportTo:
  - .
  host: pay.example.net
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 80
      tls:
        credentialName: pay
        mode: MUTUAL
        sni: pay.example.net
        subjectAltNames:
        - pay.example.net
  workloadSelector:
    matchLabels:
      app: near
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: istioresource/shop/prod/filter
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: filter
  namespace: shop
spec:
  priority: 1
