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
    meshwright.io/intents: service/shop/prod/headless
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-headless-4fbxwrvrrzutb2os
  namespace: shop
spec:
  addresses:
  - 240.241.176.243
  endpoints:
  - address: 192.0.2.1
    labels:
      security.istio.io/tlsMode: istio
    locality: eu/a
    ports:
      http-80: 15443
  exportTo:
  - .
  hosts:
  - headless.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: STATIC
  subjectAltNames:
  - spiffe://cluster.local/ns/shop/sa/server
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/headless
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-headless-alias-y7p7dtoccb3if74g
  namespace: shop
spec:
  addresses:
  - 240.241.176.243
  exportTo:
  - .
  hosts:
  - headless.shop.svc.cluster.local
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
    meshwright.io/intents: service/shop/prod/headless
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-headless-4fbxwrvrrzutb2os
  namespace: shop
spec:
  exportTo:
  - .
  host: headless.shop.mesh.internal
  trafficPolicy:
    connectionPool:
      tcp:
        tcpKeepalive:
          interval: 5s
          probes: 3
          time: 15s
    loadBalancer:
      simple: RANDOM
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
      loadBalancer:
        simple: RANDOM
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
        sni: outbound_.80_.remote_.headless.shop.svc.cluster.local
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/headless
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-headless-alias-y7p7dtoccb3if74g
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - headless.shop.svc.cluster.local
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: headless.shop.mesh.internal
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/headless
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-headless-4fbxwrvrrzutb2os
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        service: headless.shop.mesh.internal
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
    meshwright.io/intents: service/shop/prod/remote
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-remote-alias-qsuix4s3e56kgtan
  namespace: shop
spec:
  addresses:
  - 240.241.129.36
  exportTo:
  - .
  hosts:
  - remote.shop.svc.cluster.local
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
    meshwright.io/intents: service/shop/prod/remote
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-remote-e7wcyhqlwklwzuh2
  namespace: shop
spec:
  addresses:
  - 240.241.129.36
  endpoints:
  - address: 192.0.2.1
    labels:
      security.istio.io/tlsMode: istio
    locality: eu/a
    ports:
      http-80: 15443
  exportTo:
  - .
  hosts:
  - remote.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: STATIC
  subjectAltNames:
  - spiffe://cluster.local/ns/shop/sa/server
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/remote
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-remote-e7wcyhqlwklwzuh2
  namespace: shop
spec:
  exportTo:
  - .
  host: remote.shop.mesh.internal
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
        sni: outbound_.80_.remote_.remote.shop.svc.cluster.local
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/remote
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-remote-alias-qsuix4s3e56kgtan
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - remote.shop.svc.cluster.local
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: remote.shop.mesh.internal
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/remote
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-remote-e7wcyhqlwklwzuh2
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        service: remote.shop.mesh.internal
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
    meshwright.io/intents: service/shop/prod/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-alias-a4czdc7jeommpptf
  namespace: shop
spec:
  addresses:
  - 240.241.224.224
  exportTo:
  - .
  hosts:
  - spread.shop.svc.cluster.local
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
    meshwright.io/intents: service/shop/prod/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-kzgowgbmh3fhrjtw
  namespace: shop
spec:
  addresses:
  - 240.241.224.224
  endpoints:
  - address: 192.0.2.1
    labels:
      security.istio.io/tlsMode: istio
    locality: eu/a
    ports:
      tcp-80: 15443
  - address: 192.0.2.3
    labels:
      security.istio.io/tlsMode: istio
    locality: eu/c
    ports:
      tcp-80: 15443
  exportTo:
  - .
  hosts:
  - spread.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: tcp-80
    number: 80
    protocol: TCP
  resolution: STATIC
  subjectAltNames:
  - spiffe://cluster.local/ns/shop/sa/spread
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-kzgowgbmh3fhrjtw
  namespace: shop
spec:
  exportTo:
  - .
  host: spread.shop.mesh.internal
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
      simple: RANDOM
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
          tcpKeepalive:
            interval: 5s
            probes: 3
            time: 15s
      loadBalancer:
        localityLbSetting:
          enabled: true
        simple: RANDOM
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
        sni: outbound_.80_.remote_.spread.shop.svc.cluster.local
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-alias-a4czdc7jeommpptf
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - spread.shop.svc.cluster.local
  tcp:
  - match:
    - port: 80
    route:
    - destination:
        host: spread.shop.mesh.internal
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-kzgowgbmh3fhrjtw
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        service: spread.shop.mesh.internal
    patch:
      operation: MERGE
      value:
        upstream_bind_config:
          socket_options:
          - description: TCP_USER_TIMEOUT
            int_value: 30000
            level: 6
            name: 18
