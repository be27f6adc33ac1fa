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
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-alias-libxrxeck2otripa
  namespace: shop
spec:
  addresses:
  - 240.241.153.115
  exportTo:
  - .
  hosts:
  - cart.shop.svc.cluster.local
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  - name: http-9090
    number: 9090
    protocol: HTTP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: shop
spec:
  addresses:
  - 240.241.153.115
  endpoints:
  - address: 192.0.2.10
    labels:
      security.istio.io/tlsMode: istio
    locality: eu/eu-1
    network: net-a
    ports:
      http-80: 15443
      http-9090: 15443
      tcp-5432: 15443
  exportTo:
  - .
  hosts:
  - cart.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: tcp-5432
    number: 5432
    protocol: TCP
  - name: http-80
    number: 80
    protocol: HTTP
  - name: http-9090
    number: 9090
    protocol: HTTP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: shop
spec:
  exportTo:
  - .
  host: cart.shop.mesh.internal
  subsets:
  - name: version-v2
    trafficPolicy:
      portLevelSettings:
      - connectionPool:
          tcp:
            maxConnections: 9
            tcpKeepalive:
              interval: 5s
              probes: 3
              time: 15s
        loadBalancer:
          simple: LEAST_REQUEST
        outlierDetection:
          consecutive5xxErrors: 0
          consecutiveGatewayErrors: 5
          consecutiveLocalOriginFailures: 2
          maxEjectionPercent: 100
          minHealthPercent: 1
          splitExternalLocalOriginErrors: true
        port:
          number: 5432
        tls:
          mode: ISTIO_MUTUAL
          sni: outbound_.5432_.version-v2-on-remote--owzjl3sd_.cart.shop.svc.cluster.local
      - connectionPool:
          tcp:
            maxConnectionDuration: 30s
            maxConnections: 9
            tcpKeepalive:
              interval: 5s
              probes: 3
              time: 15s
        loadBalancer:
          simple: LEAST_REQUEST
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
          sni: outbound_.80_.version-v2-on-remote--owzjl3sd_.cart.shop.svc.cluster.local
      - connectionPool:
          tcp:
            maxConnectionDuration: 30s
            maxConnections: 9
            tcpKeepalive:
              interval: 5s
              probes: 3
              time: 15s
        loadBalancer:
          simple: LEAST_REQUEST
        outlierDetection:
          consecutive5xxErrors: 0
          consecutiveGatewayErrors: 5
          consecutiveLocalOriginFailures: 2
          maxEjectionPercent: 100
          minHealthPercent: 1
          splitExternalLocalOriginErrors: true
        port:
          number: 9090
        tls:
          mode: ISTIO_MUTUAL
          sni: outbound_.9090_.version-v2-on-remote--owzjl3sd_.cart.shop.svc.cluster.local
  trafficPolicy:
    connectionPool:
      tcp:
        maxConnections: 9
        tcpKeepalive:
          interval: 5s
          probes: 3
          time: 15s
    loadBalancer:
      simple: LEAST_REQUEST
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
          maxConnections: 9
          tcpKeepalive:
            interval: 5s
            probes: 3
            time: 15s
      loadBalancer:
        simple: LEAST_REQUEST
      outlierDetection:
        consecutive5xxErrors: 0
        consecutiveGatewayErrors: 5
        consecutiveLocalOriginFailures: 2
        maxEjectionPercent: 100
        minHealthPercent: 1
        splitExternalLocalOriginErrors: true
      port:
        number: 5432
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.5432_.remote_.cart.shop.svc.cluster.local
    - connectionPool:
        tcp:
          maxConnectionDuration: 30s
          maxConnections: 9
          tcpKeepalive:
            interval: 5s
            probes: 3
            time: 15s
      loadBalancer:
        simple: LEAST_REQUEST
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
        sni: outbound_.80_.remote_.cart.shop.svc.cluster.local
    - connectionPool:
        tcp:
          maxConnectionDuration: 30s
          maxConnections: 9
          tcpKeepalive:
            interval: 5s
            probes: 3
            time: 15s
      loadBalancer:
        simple: LEAST_REQUEST
      outlierDetection:
        consecutive5xxErrors: 0
        consecutiveGatewayErrors: 5
        consecutiveLocalOriginFailures: 2
        maxEjectionPercent: 100
        minHealthPercent: 1
        splitExternalLocalOriginErrors: true
      port:
        number: 9090
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.9090_.remote_.cart.shop.svc.cluster.local
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-alias-libxrxeck2otripa
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - cart.shop.svc.cluster.local
  http:
  - match:
    - port: 80
      sourceLabels:
        app: front
      uri:
        prefix: /new
    name: canary
    route:
    - destination:
        host: cart.shop.mesh.internal
        port:
          number: 80
        subset: version-v2
  - match:
    - port: 80
    name: slow
    route:
    - destination:
        host: cart.shop.mesh.internal
        port:
          number: 80
    timeout: 7s
  - match:
    - port: 9090
      sourceLabels:
        app: front
      uri:
        prefix: /new
    name: canary
    route:
    - destination:
        host: cart.shop.mesh.internal
        port:
          number: 9090
        subset: version-v2
  - match:
    - port: 9090
    name: slow
    route:
    - destination:
        host: cart.shop.mesh.internal
        port:
          number: 9090
    timeout: 7s
  tcp:
  - match:
    - port: 5432
    route:
    - destination:
        host: cart.shop.mesh.internal
        port:
          number: 5432
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - cart.shop.mesh.internal
  http:
  - match:
    - port: 80
      sourceLabels:
        app: front
      uri:
        prefix: /new
    name: canary
    route:
    - destination:
        host: cart.shop.mesh.internal
        port:
          number: 80
        subset: version-v2
  - match:
    - port: 80
    name: slow
    route:
    - destination:
        host: cart.shop.mesh.internal
        port:
          number: 80
    timeout: 7s
  - match:
    - port: 9090
      sourceLabels:
        app: front
      uri:
        prefix: /new
    name: canary
    route:
    - destination:
        host: cart.shop.mesh.internal
        port:
          number: 9090
        subset: version-v2
  - match:
    - port: 9090
    name: slow
    route:
    - destination:
        host: cart.shop.mesh.internal
        port:
          number: 9090
    timeout: 7s
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        service: cart.shop.mesh.internal
    patch:
      operation: MERGE
      value:
        upstream_bind_config:
          socket_options:
          - description: TCP_USER_TIMEOUT
            int_value: 30000
            level: 6
            name: 18
