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
  name: mw-shop-prod-catalog-alias-i2r55gen5z433lqi
  namespace: kiosks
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
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: kiosks
spec:
  addresses:
  - 240.241.172.185
  endpoints:
  - address: 192.0.2.10
    labels:
      security.istio.io/tlsMode: istio
    network: dc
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
  - name: http-8080
    number: 8080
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
    network: dc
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
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: kiosks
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
        number: 8080
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.8080_.remote_.catalog.shop.svc.cluster.local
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
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-alias-i2r55gen5z433lqi
  namespace: kiosks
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
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: kiosks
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
