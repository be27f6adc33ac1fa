apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: group/retail/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: shop
spec: {}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-catalog-gateway-xrw5ee45wk2qksve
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
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-catalog-f2mmxlp3gsydvghm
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
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
    meshwright.io/policy-filter: "true"
  name: mw-retail-prod-catalog-paths-yqyxxcuiponrljm7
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
    meshwright.io/intents: service/retail/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-catalog-f2mmxlp3gsydvghm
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
    meshwright.io/intents: service/retail/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-catalog-allow-ffifohzb2lyffyf4
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/kiosk
    to:
    - operation:
        methods:
        - GET
        paths:
        - /items
        - /items/*
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/till
  selector:
    matchLabels:
      app: catalog
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/loyalty
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-loyalty-gateway-jk2ee7dyzofbagvk
  namespace: istio-system
spec:
  exportTo:
  - .
  host: loyalty.shop.svc.cluster.local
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
    meshwright.io/intents: service/retail/prod/loyalty
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-loyalty-bdoqxyypzifmckow
  namespace: istio-system
spec:
  selector:
    istio: eastwestgateway
  servers:
  - hosts:
    - loyalty.shop.svc.cluster.local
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
    meshwright.io/intents: service/retail/prod/loyalty
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-loyalty-bdoqxyypzifmckow
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: loyalty
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/loyalty
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-loyalty-allow-sfvpr2qdguxesfwx
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/till
  selector:
    matchLabels:
      app: loyalty
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/orders
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-orders-d6tvo7qi7xuilmo5
  namespace: shop
spec:
  addresses:
  - 240.241.231.9
  endpoints:
  - address: orders.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - orders.shop.mesh.internal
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
    meshwright.io/intents: service/retail/prod/orders
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-orders-gateway-qyly5pnyhyl4jrb3
  namespace: istio-system
spec:
  exportTo:
  - .
  host: orders.shop.svc.cluster.local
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
    meshwright.io/intents: service/retail/prod/orders
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-orders-d6tvo7qi7xuilmo5
  namespace: shop
spec:
  exportTo:
  - .
  host: orders.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/orders
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-orders-d6tvo7qi7xuilmo5
  namespace: istio-system
spec:
  selector:
    istio: eastwestgateway
  servers:
  - hosts:
    - orders.shop.svc.cluster.local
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
    meshwright.io/intents: service/retail/prod/orders
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-orders-d6tvo7qi7xuilmo5
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - orders.shop.mesh.internal
  http:
  - match:
    - port: 8080
    route:
    - destination:
        host: orders.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/orders
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-orders-d6tvo7qi7xuilmo5
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|8080||orders.shop.mesh.internal
        service: orders.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|8080||orders.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/orders
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-orders-d6tvo7qi7xuilmo5
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: orders
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/orders
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-orders-allow-ay3qbolkmoulcjs4
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/reports
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/till
  selector:
    matchLabels:
      app: orders
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/payments
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-payments-5ha3kn74rjlblknm
  namespace: shop
spec:
  addresses:
  - 240.241.228.92
  endpoints:
  - address: payments.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - payments.shop.mesh.internal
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
    meshwright.io/intents: service/retail/prod/payments
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-payments-5ha3kn74rjlblknm
  namespace: shop
spec:
  exportTo:
  - .
  host: payments.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/payments
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-payments-5ha3kn74rjlblknm
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - payments.shop.mesh.internal
  http:
  - match:
    - port: 8080
    route:
    - destination:
        host: payments.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/payments
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-payments-5ha3kn74rjlblknm
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|8080||payments.shop.mesh.internal
        service: payments.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|8080||payments.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/payments
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-payments-5ha3kn74rjlblknm
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: payments
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/payments
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-payments-allow-nomz3wnzyn6sjmfm
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/orders
  selector:
    matchLabels:
      app: payments
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/prices
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-prices-gateway-yjey222lnueizfnu
  namespace: istio-system
spec:
  exportTo:
  - .
  host: prices.shop.svc.cluster.local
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
    meshwright.io/intents: service/retail/prod/prices
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-prices-twqxnjhagbdsuye7
  namespace: istio-system
spec:
  selector:
    istio: eastwestgateway
  servers:
  - hosts:
    - prices.shop.svc.cluster.local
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
    meshwright.io/intents: service/retail/prod/prices
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-prices-twqxnjhagbdsuye7
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: prices
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/prices
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-prices-allow-umamaxs5h7qtbk6h
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/till
  selector:
    matchLabels:
      app: prices
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/reports
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-reports-gmsniedzrhrtki4g
  namespace: shop
spec:
  addresses:
  - 240.241.71.121
  endpoints:
  - address: reports.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - reports.shop.mesh.internal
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
    meshwright.io/intents: service/retail/prod/reports
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-reports-gmsniedzrhrtki4g
  namespace: shop
spec:
  exportTo:
  - .
  host: reports.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/reports
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-reports-gmsniedzrhrtki4g
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - reports.shop.mesh.internal
  http:
  - match:
    - port: 8080
    route:
    - destination:
        host: reports.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/reports
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-reports-gmsniedzrhrtki4g
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|8080||reports.shop.mesh.internal
        service: reports.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|8080||reports.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/reports
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-reports-gmsniedzrhrtki4g
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: reports
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/reports
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-reports-allow-gmb54yrupxhy2xry
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/orders
  selector:
    matchLabels:
      app: reports
