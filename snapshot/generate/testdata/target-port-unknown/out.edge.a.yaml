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
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/plain
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-plain-gkvufqoss476f223
  namespace: shop
spec:
  ingress:
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: shop
      podSelector:
        matchLabels:
          app: web
    ports:
    - port: 80
      protocol: TCP
  podSelector:
    matchLabels:
      app: plain
  policyTypes:
  - Ingress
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
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/several
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-several-4lkg247n6wvyanmh
  namespace: shop
spec:
  addresses:
  - 240.241.102.98
  endpoints:
  - address: several.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - several.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  - name: http-81
    number: 81
    protocol: HTTP
  - name: tcp-82
    number: 82
    protocol: TCP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/several
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-several-4lkg247n6wvyanmh
  namespace: shop
spec:
  exportTo:
  - .
  host: several.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/several
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-several-4lkg247n6wvyanmh
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - several.shop.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: several.shop.svc.cluster.local
        port:
          number: 80
  - match:
    - port: 81
    route:
    - destination:
        host: several.shop.svc.cluster.local
        port:
          number: 81
  tcp:
  - match:
    - port: 82
    route:
    - destination:
        host: several.shop.svc.cluster.local
        port:
          number: 82
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/several
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-several-4lkg247n6wvyanmh
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||several.shop.mesh.internal
        service: several.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||several.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|81||several.shop.mesh.internal
        service: several.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|81||several.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|82||several.shop.mesh.internal
        service: several.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|82||several.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/several
  labels:
    app.kubernetes.io/managed-by: meshwright
    meshwright.io/policy-filter: "true"
  name: mw-shop-prod-several-paths-qkk6yrwm5ecno75h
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
      app: several
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/several
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-several-4lkg247n6wvyanmh
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: several
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/several
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-several-allow-cs3mjfrorlnxfbt3
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/web
    to:
    - operation:
        ports:
        - "82"
  selector:
    matchLabels:
      app: several
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/several
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-several-web-deny-m34h7to6nhmqfdif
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
    - operation:
        methods:
        - DELETE
        notPorts:
        - "8081"
  selector:
    matchLabels:
      app: several
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/single
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-single-aqkw7p4dp7vvgvb6
  namespace: shop
spec:
  addresses:
  - 240.241.158.202
  endpoints:
  - address: single.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - single.shop.mesh.internal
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
    meshwright.io/intents: service/shop/prod/single
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-single-aqkw7p4dp7vvgvb6
  namespace: shop
spec:
  exportTo:
  - .
  host: single.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/single
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-single-external-i-t4bmljdjrmjwymel
  namespace: istio-system
spec:
  selector:
    istio: ingressgateway
  servers:
  - hosts:
    - ./single.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/single
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-single-external-i-t4bmljdjrmjwymel
  namespace: istio-system
spec:
  exportTo:
  - .
  gateways:
  - istio-system/mw-shop-prod-single-external-i-t4bmljdjrmjwymel
  hosts:
  - single.example.com
  http:
  - route:
    - destination:
        host: single.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/single
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-single-aqkw7p4dp7vvgvb6
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - single.shop.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: single.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/single
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-single-aqkw7p4dp7vvgvb6
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||single.shop.mesh.internal
        service: single.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||single.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/single
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-single-aqkw7p4dp7vvgvb6
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: single
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/single
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-single-allow-lzyqunoesqx7munl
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
        - cluster.local/ns/istio-system/sa/*
  selector:
    matchLabels:
      app: single
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/single
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-single-web-deny-6zoccgpw7lezutpb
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
        methods:
        - DELETE
  selector:
    matchLabels:
      app: single
