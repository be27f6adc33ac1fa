apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: group/ops/watch~v1~prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: shop
spec: {}
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/ops/watch~v1~prod/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-ops-prod-metrics-yvolilfjgs3lnipw
  namespace: shop
spec:
  addresses:
  - 240.241.232.242
  endpoints:
  - address: catalog-metrics.shop.svc.cluster.local.
  exportTo:
  - .
  hosts:
  - catalog-metrics.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-9090
    number: 9090
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/ops/watch~v1~prod/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-ops-prod-metrics-service-zkaidwznv2ggsotn
  namespace: shop
spec:
  host: catalog-metrics.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: DISABLE
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/ops/watch~v1~prod/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-ops-prod-metrics-yvolilfjgs3lnipw
  namespace: shop
spec:
  exportTo:
  - .
  host: catalog-metrics.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: DISABLE
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/ops/watch~v1~prod/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-ops-prod-metrics-yvolilfjgs3lnipw
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - catalog-metrics.shop.mesh.internal
  http:
  - match:
    - port: 9090
    route:
    - destination:
        host: catalog-metrics.shop.svc.cluster.local
        port:
          number: 9090
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/ops/watch~v1~prod/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-ops-prod-metrics-yvolilfjgs3lnipw
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|9090||catalog-metrics.shop.mesh.internal
        service: catalog-metrics.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|9090||catalog-metrics.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/ops/watch~v1~prod/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-ops-prod-metrics-yvolilfjgs3lnipw
  namespace: shop
spec:
  mtls:
    mode: STRICT
  portLevelMtls:
    "9090":
      mode: PERMISSIVE
  selector:
    matchLabels:
      app: catalog
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/ops/watch~v1~prod/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-ops-prod-metrics-allow-7k2zvohol5piax6d
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/scraper
    to:
    - operation:
        ports:
        - "9090"
  selector:
    matchLabels:
      app: catalog
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: shop
spec:
  addresses:
  - 240.241.172.185
  endpoints:
  - address: catalog.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - catalog.shop.mesh.internal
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
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: shop
spec:
  exportTo:
  - .
  host: catalog.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - catalog.shop.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: catalog.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||catalog.shop.mesh.internal
        service: catalog.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||catalog.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
    meshwright.io/policy-filter: "true"
  name: mw-shop-prod-catalog-paths-elwu2t6agvtonwrx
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
      app: catalog
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: shop
spec:
  mtls:
    mode: STRICT
  portLevelMtls:
    "9090":
      mode: PERMISSIVE
  selector:
    matchLabels:
      app: catalog
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-allow-4zbpfbgv3oreoxim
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
        - /items
        ports:
        - "8080"
  selector:
    matchLabels:
      app: catalog
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-web-deny-deiaxcfrm2aes23m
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
        notPorts:
        - "9090"
        paths:
        - /drafts/*
        - /drafts;*
  selector:
    matchLabels:
      app: catalog
