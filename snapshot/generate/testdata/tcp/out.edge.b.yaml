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
  - 240.241.254.138
  exportTo:
  - .
  hosts:
  - db.shop.svc.cluster.local
  location: MESH_INTERNAL
  ports:
  - name: unused
    number: 1
    protocol: TCP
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
  - 240.241.254.138
  endpoints:
  - address: 192.0.2.10
    labels:
      security.istio.io/tlsMode: istio
    locality: eu/eu-1
    network: net-a
    ports:
      tcp-5432: 15443
  exportTo:
  - .
  hosts:
  - db.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: tcp-5432
    number: 5432
    protocol: TCP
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
  host: db.shop.mesh.internal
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
        number: 5432
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.5432_.remote_.db.shop.svc.cluster.local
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
  - db.shop.svc.cluster.local
  tcp:
  - match:
    - port: 5432
    route:
    - destination:
        host: db.shop.mesh.internal
        port:
          number: 5432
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
        service: db.shop.mesh.internal
    patch:
      operation: MERGE
      value:
        upstream_bind_config:
          socket_options:
          - description: TCP_USER_TIMEOUT
            int_value: 30000
            level: 6
            name: 18
