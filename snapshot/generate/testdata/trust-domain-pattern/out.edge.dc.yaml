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
  - name: http-8080
    number: 8080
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
  name: mw-shop-prod-catalog-gateway-7ubldcxccilq5n23
  namespace: istio-system
spec:
  exportTo:
  - .
  host: catalog.shop.svc.cluster.local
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
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: istio-system
spec:
  selector:
    istio: eastwestgateway
  servers:
  - hosts:
    - catalog.shop.svc.cluster.local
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
    - port: 8080
    route:
    - destination:
        host: catalog.shop.svc.cluster.local
        port:
          number: 8080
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
        name: outbound|8080||catalog.shop.mesh.internal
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
            - outbound|8080||catalog.shop.svc.cluster.local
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
        - shop-1.example/ns/kiosks/sa/*
        - shop-2.example/ns/kiosks/sa/*
        - shop-3.example/ns/kiosks/sa/*
        - shop-4.example/ns/kiosks/sa/*
        - shop-5.example/ns/kiosks/sa/*
        - shop-6.example/ns/kiosks/sa/*
        - shop-7.example/ns/kiosks/sa/*
        - shop-8.example/ns/kiosks/sa/*
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/till
  - from:
    - source:
        notPrincipals:
        - shop-0.*
        principals:
        - '*/ns/shop/sa/till'
    when:
    - key: source.principal
      values:
      - shop-*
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
  name: mw-shop-prod-catalog-till-deny-vyktylrnktys7t7q
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/till
    to:
    - operation:
        paths:
        - /admin
        - /admin/*
        - /admin;*
  - from:
    - source:
        notPrincipals:
        - shop-0.*
        principals:
        - '*/ns/shop/sa/till'
    to:
    - operation:
        paths:
        - /admin
        - /admin/*
        - /admin;*
    when:
    - key: source.principal
      values:
      - shop-*
  selector:
    matchLabels:
      app: catalog
