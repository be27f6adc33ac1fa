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
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-catalog-alias-tcejho66nwsf3qbt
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
  - name: http-8080
    number: 8080
    protocol: HTTP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-catalog-f2mmxlp3gsydvghm
  namespace: shop
spec:
  addresses:
  - 240.241.172.185
  endpoints:
  - address: 203.0.113.1
    labels:
      security.istio.io/tlsMode: istio
    locality: north
    network: dc-1
    ports:
      http-8080: 15443
  - address: 203.0.113.2
    labels:
      security.istio.io/tlsMode: istio
    locality: south
    network: dc-2
    ports:
      http-8080: 15443
  exportTo:
  - .
  hosts:
  - catalog.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-8080
    number: 8080
    protocol: HTTP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-catalog-f2mmxlp3gsydvghm
  namespace: shop
spec:
  exportTo:
  - .
  host: catalog.shop.mesh.internal
  trafficPolicy:
    connectionPool:
      tcp:
        connectTimeout: 2s
        tcpKeepalive:
          interval: 5s
          probes: 3
          time: 15s
    loadBalancer:
      localityLbSetting:
        enabled: true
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
          connectTimeout: 2s
          maxConnectionDuration: 30s
          tcpKeepalive:
            interval: 5s
            probes: 3
            time: 15s
      loadBalancer:
        localityLbSetting:
          enabled: true
      outlierDetection:
        consecutive5xxErrors: 0
        consecutiveGatewayErrors: 5
        consecutiveLocalOriginFailures: 2
        maxEjectionPercent: 100
        minHealthPercent: 1
        splitExternalLocalOriginErrors: true
      port:
        number: 8080
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.8080_.remote_.catalog.shop.svc.cluster.local
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-catalog-alias-tcejho66nwsf3qbt
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - catalog.shop.svc.cluster.local
  http:
  - match:
    - port: 8080
    route:
    - destination:
        host: catalog.shop.mesh.internal
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-catalog-f2mmxlp3gsydvghm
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
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/loyalty
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-loyalty-alias-fytsvychxjvd6rox
  namespace: shop
spec:
  addresses:
  - 240.241.254.40
  exportTo:
  - .
  hosts:
  - loyalty.shop.svc.cluster.local
  location: MESH_INTERNAL
  ports:
  - name: http-8080
    number: 8080
    protocol: HTTP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/loyalty
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-loyalty-bdoqxyypzifmckow
  namespace: shop
spec:
  addresses:
  - 240.241.254.40
  endpoints:
  - address: 203.0.113.1
    labels:
      security.istio.io/tlsMode: istio
    locality: north
    network: dc-1
    ports:
      http-8080: 15443
  - address: 203.0.113.2
    labels:
      security.istio.io/tlsMode: istio
    locality: south
    network: dc-2
    ports:
      http-8080: 15443
  exportTo:
  - .
  hosts:
  - loyalty.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-8080
    number: 8080
    protocol: HTTP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/loyalty
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-loyalty-bdoqxyypzifmckow
  namespace: shop
spec:
  exportTo:
  - .
  host: loyalty.shop.mesh.internal
  trafficPolicy:
    connectionPool:
      tcp:
        connectTimeout: 2s
        tcpKeepalive:
          interval: 5s
          probes: 3
          time: 15s
    loadBalancer:
      localityLbSetting:
        enabled: true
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
          connectTimeout: 2s
          maxConnectionDuration: 30s
          tcpKeepalive:
            interval: 5s
            probes: 3
            time: 15s
      loadBalancer:
        localityLbSetting:
          enabled: true
      outlierDetection:
        consecutive5xxErrors: 0
        consecutiveGatewayErrors: 5
        consecutiveLocalOriginFailures: 2
        maxEjectionPercent: 100
        minHealthPercent: 1
        splitExternalLocalOriginErrors: true
      port:
        number: 8080
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.8080_.remote_.loyalty.shop.svc.cluster.local
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/loyalty
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-loyalty-alias-fytsvychxjvd6rox
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - loyalty.shop.svc.cluster.local
  http:
  - match:
    - port: 8080
    route:
    - destination:
        host: loyalty.shop.mesh.internal
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/loyalty
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-loyalty-bdoqxyypzifmckow
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        service: loyalty.shop.mesh.internal
    patch:
      operation: MERGE
      value:
        upstream_bind_config:
          socket_options:
          - description: TCP_USER_TIMEOUT
            int_value: 30000
            level: 6
            name: 18
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/orders
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-orders-alias-hawbrfgvzjhfheoi
  namespace: shop
spec:
  addresses:
  - 240.241.231.9
  exportTo:
  - .
  hosts:
  - orders.shop.svc.cluster.local
  location: MESH_INTERNAL
  ports:
  - name: http-8080
    number: 8080
    protocol: HTTP
  resolution: STATIC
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
  - address: 203.0.113.1
    labels:
      security.istio.io/tlsMode: istio
    locality: north
    network: dc-1
    ports:
      http-8080: 15443
  - address: 203.0.113.2
    labels:
      security.istio.io/tlsMode: istio
    locality: south
    network: dc-2
    ports:
      http-8080: 15443
  exportTo:
  - .
  hosts:
  - orders.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-8080
    number: 8080
    protocol: HTTP
  resolution: STATIC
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
    connectionPool:
      tcp:
        connectTimeout: 2s
        tcpKeepalive:
          interval: 5s
          probes: 3
          time: 15s
    loadBalancer:
      localityLbSetting:
        enabled: true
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
          connectTimeout: 2s
          maxConnectionDuration: 30s
          tcpKeepalive:
            interval: 5s
            probes: 3
            time: 15s
      loadBalancer:
        localityLbSetting:
          enabled: true
      outlierDetection:
        consecutive5xxErrors: 0
        consecutiveGatewayErrors: 5
        consecutiveLocalOriginFailures: 2
        maxEjectionPercent: 100
        minHealthPercent: 1
        splitExternalLocalOriginErrors: true
      port:
        number: 8080
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.8080_.remote_.orders.shop.svc.cluster.local
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/orders
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-orders-alias-hawbrfgvzjhfheoi
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - orders.shop.svc.cluster.local
  http:
  - match:
    - port: 8080
    route:
    - destination:
        host: orders.shop.mesh.internal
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
        service: orders.shop.mesh.internal
    patch:
      operation: MERGE
      value:
        upstream_bind_config:
          socket_options:
          - description: TCP_USER_TIMEOUT
            int_value: 30000
            level: 6
            name: 18
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/prices
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-prices-alias-2iq6xyn4vpdtxtnr
  namespace: shop
spec:
  addresses:
  - 240.241.199.15
  exportTo:
  - .
  hosts:
  - prices.shop.svc.cluster.local
  location: MESH_INTERNAL
  ports:
  - name: http-8080
    number: 8080
    protocol: HTTP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/prices
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-prices-twqxnjhagbdsuye7
  namespace: shop
spec:
  addresses:
  - 240.241.199.15
  endpoints:
  - address: 203.0.113.1
    labels:
      security.istio.io/tlsMode: istio
    locality: north
    network: dc-1
    ports:
      http-8080: 15443
  - address: 203.0.113.2
    labels:
      security.istio.io/tlsMode: istio
    locality: south
    network: dc-2
    ports:
      http-8080: 15443
  exportTo:
  - .
  hosts:
  - prices.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-8080
    number: 8080
    protocol: HTTP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/prices
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-prices-twqxnjhagbdsuye7
  namespace: shop
spec:
  exportTo:
  - .
  host: prices.shop.mesh.internal
  trafficPolicy:
    connectionPool:
      tcp:
        connectTimeout: 2s
        tcpKeepalive:
          interval: 5s
          probes: 3
          time: 15s
    loadBalancer:
      localityLbSetting:
        enabled: true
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
          connectTimeout: 2s
          maxConnectionDuration: 30s
          tcpKeepalive:
            interval: 5s
            probes: 3
            time: 15s
      loadBalancer:
        localityLbSetting:
          enabled: true
      outlierDetection:
        consecutive5xxErrors: 0
        consecutiveGatewayErrors: 5
        consecutiveLocalOriginFailures: 2
        maxEjectionPercent: 100
        minHealthPercent: 1
        splitExternalLocalOriginErrors: true
      port:
        number: 8080
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.8080_.remote_.prices.shop.svc.cluster.local
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/prices
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-prices-alias-2iq6xyn4vpdtxtnr
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - prices.shop.svc.cluster.local
  http:
  - match:
    - port: 8080
    route:
    - destination:
        host: prices.shop.mesh.internal
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/prices
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-prices-twqxnjhagbdsuye7
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        service: prices.shop.mesh.internal
    patch:
      operation: MERGE
      value:
        upstream_bind_config:
          socket_options:
          - description: TCP_USER_TIMEOUT
            int_value: 30000
            level: 6
            name: 18
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-q473kh3boqw6h44s
  namespace: shop
spec:
  addresses:
  - 240.241.38.177
  endpoints:
  - address: printer.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - printer.shop.mesh.internal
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
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-q473kh3boqw6h44s
  namespace: shop
spec:
  exportTo:
  - .
  host: printer.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-q473kh3boqw6h44s
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - printer.shop.mesh.internal
  http:
  - match:
    - port: 8080
    route:
    - destination:
        host: printer.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-q473kh3boqw6h44s
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|8080||printer.shop.mesh.internal
        service: printer.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|8080||printer.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-q473kh3boqw6h44s
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: printer
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-allow-74jnpdjjll2f3ulw
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/till
  selector:
    matchLabels:
      app: printer
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-yewvkgcid26mfxn2
  namespace: shop
spec:
  addresses:
  - 240.241.140.154
  endpoints:
  - address: stock.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - stock.shop.mesh.internal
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
    meshwright.io/intents: service/retail/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-yewvkgcid26mfxn2
  namespace: shop
spec:
  exportTo:
  - .
  host: stock.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-yewvkgcid26mfxn2
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - stock.shop.mesh.internal
  http:
  - match:
    - port: 8080
    route:
    - destination:
        host: stock.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-yewvkgcid26mfxn2
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|8080||stock.shop.mesh.internal
        service: stock.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|8080||stock.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-yewvkgcid26mfxn2
  namespace: shop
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
    meshwright.io/intents: service/retail/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-allow-4sqjrvyf2ybwfl6a
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/kiosk
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/till
  selector:
    matchLabels:
      app: stock
