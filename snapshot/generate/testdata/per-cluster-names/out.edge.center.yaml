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
kind: Sidecar
metadata:
  annotations:
    meshwright.io/intents: group/retail/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-rvfljx43fzi5t4cp
  namespace: shop
spec:
  egress:
  - hosts:
    - '*/*.printer.shop.mesh.internal'
    - ./printer.shop.mesh.internal
    - ./printer.shop.svc.cluster.local
    - istio-system/*
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-alias-pqoubjto6dy4aslf
  namespace: shop
spec:
  addresses:
  - 240.241.38.177
  exportTo:
  - .
  hosts:
  - printer.shop.svc.cluster.local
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
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-on-edge-shop-1-shmvil4v2umv35r5
  namespace: shop
spec:
  addresses:
  - 240.0.38.177
  endpoints:
  - address: 192.0.2.2
    labels:
      security.istio.io/tlsMode: istio
    network: shop-1
    ports:
      http-8080: 15443
  exportTo:
  - .
  hosts:
  - shop-1.edge.printer.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-8080
    number: 8080
    protocol: HTTP
  resolution: STATIC
  subjectAltNames:
  - spiffe://shop-1.example/ns/shop/sa/printer
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-on-edge-shop-2-vfmvb63asb6tqg3b
  namespace: shop
spec:
  addresses:
  - 240.0.38.177
  endpoints:
  - address: 192.0.2.3
    labels:
      security.istio.io/tlsMode: istio
    network: shop-2
    ports:
      http-8080: 15443
  exportTo:
  - .
  hosts:
  - shop-2.edge.printer.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-8080
    number: 8080
    protocol: HTTP
  resolution: STATIC
  subjectAltNames:
  - spiffe://shop-2.example/ns/shop/sa/printer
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
  - address: 192.0.2.2
    labels:
      security.istio.io/tlsMode: istio
    network: shop-1
    ports:
      http-8080: 15443
  - address: 192.0.2.3
    labels:
      security.istio.io/tlsMode: istio
    network: shop-2
    ports:
      http-8080: 15443
  exportTo:
  - .
  hosts:
  - printer.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-8080
    number: 8080
    protocol: HTTP
  resolution: STATIC
  subjectAltNames:
  - spiffe://shop-1.example/ns/shop/sa/printer
  - spiffe://shop-2.example/ns/shop/sa/printer
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-on-edge-shop-1-shmvil4v2umv35r5
  namespace: shop
spec:
  exportTo:
  - .
  host: shop-1.edge.printer.shop.mesh.internal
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
        sni: outbound_.8080_.remote_.printer.shop.svc.cluster.local
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-on-edge-shop-2-vfmvb63asb6tqg3b
  namespace: shop
spec:
  exportTo:
  - .
  host: shop-2.edge.printer.shop.mesh.internal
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
        sni: outbound_.8080_.remote_.printer.shop.svc.cluster.local
    tls:
      mode: ISTIO_MUTUAL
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
        sni: outbound_.8080_.remote_.printer.shop.svc.cluster.local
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
  name: mw-retail-prod-printer-alias-pqoubjto6dy4aslf
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - printer.shop.svc.cluster.local
  http:
  - match:
    - port: 8080
    route:
    - destination:
        host: printer.shop.mesh.internal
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
        service: printer.shop.mesh.internal
    patch:
      operation: MERGE
      value:
        upstream_bind_config:
          socket_options:
          - description: TCP_USER_TIMEOUT
            int_value: 30000
            level: 6
            name: 18
