apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: group/shop/depot
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: depot
spec: {}
---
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
kind: Sidecar
metadata:
  annotations:
    meshwright.io/intents: group/shop/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-a3yjwysozwsbhu5y
  namespace: shop
spec:
  egress:
  - hosts:
    - '*/ledger.depot.mesh.internal'
    - '*/stock.depot.mesh.internal'
    - ./catalog.shop.mesh.internal
    - ./catalog.shop.svc.cluster.local
    - depot/ledger.depot.svc.cluster.local
    - depot/stock.depot.svc.cluster.local
    - istio-config/*
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/depot/ledger
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-depot-ledger-yigfeaftjno3ynbu
  namespace: shop
spec:
  addresses:
  - 240.241.115.27
  endpoints:
  - address: ledger.depot.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - ledger.depot.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: tcp-5432
    number: 5432
    protocol: TCP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/depot/ledger
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-depot-ledger-gateway-vuky5bbg73kzamgj
  namespace: istio-system
spec:
  exportTo:
  - .
  host: ledger.depot.svc.cluster.local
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
    meshwright.io/intents: service/shop/depot/ledger
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-depot-ledger-yigfeaftjno3ynbu
  namespace: shop
spec:
  exportTo:
  - .
  host: ledger.depot.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/depot/ledger
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-depot-ledger-yigfeaftjno3ynbu
  namespace: istio-system
spec:
  selector:
    istio: eastwestgateway
  servers:
  - hosts:
    - ledger.depot.svc.cluster.local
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
    meshwright.io/intents: service/shop/depot/ledger
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-depot-ledger-yigfeaftjno3ynbu
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - ledger.depot.mesh.internal
  tcp:
  - match:
    - port: 5432
    route:
    - destination:
        host: ledger.depot.svc.cluster.local
        port:
          number: 5432
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/depot/ledger
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-depot-ledger-yigfeaftjno3ynbu
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|5432||ledger.depot.mesh.internal
        service: ledger.depot.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|5432||ledger.depot.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/depot/ledger
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-depot-ledger-yigfeaftjno3ynbu
  namespace: depot
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: ledger
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/depot/ledger
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-depot-ledger-allow-bcgu7fpambnwymaw
  namespace: depot
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/web
  selector:
    matchLabels:
      app: ledger
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/depot/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-depot-stock-wncwrnptzuiqtf4k
  namespace: shop
spec:
  addresses:
  - 240.241.86.110
  endpoints:
  - address: stock.depot.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - stock.depot.mesh.internal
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
    meshwright.io/intents: service/shop/depot/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-depot-stock-gateway-wyxl5vg7svlfu4vw
  namespace: istio-system
spec:
  exportTo:
  - .
  host: stock.depot.svc.cluster.local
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
    meshwright.io/intents: service/shop/depot/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-depot-stock-wncwrnptzuiqtf4k
  namespace: shop
spec:
  exportTo:
  - .
  host: stock.depot.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/depot/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-depot-stock-wncwrnptzuiqtf4k
  namespace: istio-system
spec:
  selector:
    istio: eastwestgateway
  servers:
  - hosts:
    - stock.depot.svc.cluster.local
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
    meshwright.io/intents: service/shop/depot/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-depot-stock-wncwrnptzuiqtf4k
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - stock.depot.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: stock.depot.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/depot/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-depot-stock-wncwrnptzuiqtf4k
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||stock.depot.mesh.internal
        service: stock.depot.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||stock.depot.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/depot/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-depot-stock-wncwrnptzuiqtf4k
  namespace: depot
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: stock
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/depot/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-depot-stock-allow-p3u5w67cmvqs4kd4
  namespace: depot
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/web
  selector:
    matchLabels:
      app: stock
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-alias-i2r55gen5z433lqi
  namespace: shop
spec:
  addresses:
  - 240.241.172.185
  exportTo:
  - .
  hosts:
  - catalog.shop.svc.cluster.local
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: STATIC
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
  - address: 192.0.2.10
    labels:
      security.istio.io/tlsMode: istio
    locality: eu/eu-a
    network: net-a
    ports:
      http-80: 15443
  exportTo:
  - .
  hosts:
  - catalog.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: STATIC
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
    connectionPool:
      tcp:
        tcpKeepalive:
          interval: 5s
          probes: 3
          time: 15s
    outlierDetection:
      consecutive5xxErrors: 0
      consecutiveGatewayErrors: 5
      consecutiveLocalOriginFailures: 2
      maxEjectionPercent: 100
      minHealthPercent: 1
      splitExternalLocalOriginErrors: true
    portLevelSettings:
    - connectionPool:
        tcp:
          maxConnectionDuration: 30s
          tcpKeepalive:
            interval: 5s
            probes: 3
            time: 15s
      outlierDetection:
        consecutive5xxErrors: 0
        consecutiveGatewayErrors: 5
        consecutiveLocalOriginFailures: 2
        maxEjectionPercent: 100
        minHealthPercent: 1
        splitExternalLocalOriginErrors: true
      port:
        number: 80
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.80_.remote_.catalog.shop.svc.cluster.local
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
  name: mw-shop-prod-catalog-alias-i2r55gen5z433lqi
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - catalog.shop.svc.cluster.local
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: catalog.shop.mesh.internal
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
        service: catalog.shop.mesh.internal
    patch:
      operation: MERGE
      value:
        upstream_bind_config:
          socket_options:
          - description: TCP_USER_TIMEOUT
            int_value: 30000
            level: 6
            name: 18
