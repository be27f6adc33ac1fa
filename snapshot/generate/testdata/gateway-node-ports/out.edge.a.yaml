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
    meshwright.io/intents: service/shop/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stock-3dpo5witx5eylhiu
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
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stock-gateway-r6ctnpepvxu24giu
  namespace: istio-system
spec:
  exportTo:
  - .
  host: stock.shop.svc.cluster.local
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
    meshwright.io/intents: service/shop/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stock-3dpo5witx5eylhiu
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
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stock-3dpo5witx5eylhiu
  namespace: istio-system
spec:
  selector:
    istio: eastwestgateway
  servers:
  - hosts:
    - stock.shop.svc.cluster.local
    port:
      name: tls
      number: 32001
      protocol: TLS
    tls:
      mode: AUTO_PASSTHROUGH
  - hosts:
    - stock.shop.svc.cluster.local
    port:
      name: tls-1
      number: 15443
      protocol: TLS
    tls:
      mode: AUTO_PASSTHROUGH
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stock-3dpo5witx5eylhiu
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - stock.shop.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: stock.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stock-3dpo5witx5eylhiu
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||stock.shop.mesh.internal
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
            - outbound|80||stock.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stock-3dpo5witx5eylhiu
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
    meshwright.io/intents: service/shop/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stock-allow-svrp76uckfuxobpi
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/*
  selector:
    matchLabels:
      app: stock
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-pqdo5gtxf5qbckxn
  namespace: shop
spec:
  addresses:
  - 240.241.159.152
  endpoints:
  - address: web.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - web.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  - name: tls
    number: 8443
    protocol: TLS
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-pqdo5gtxf5qbckxn
  namespace: shop
spec:
  exportTo:
  - .
  host: web.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-external-istio-ingressgateway-dkamwivhsveal7jh
  namespace: istio-system
spec:
  selector:
    istio: ingressgateway
  servers:
  - hosts:
    - ./web.example.com
    port:
      name: http
      number: 30080
      protocol: HTTP
  - hosts:
    - ./web.example.com
    port:
      name: http-1
      number: 80
      protocol: HTTP
  - hosts:
    - ./web.example.com
    port:
      name: https
      number: 32443
      protocol: TLS
    tls:
      mode: PASSTHROUGH
  - hosts:
    - ./web.example.com
    port:
      name: https-1
      number: 443
      protocol: TLS
    tls:
      mode: PASSTHROUGH
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-external-istio-ingressgateway-dkamwivhsveal7jh
  namespace: istio-system
spec:
  exportTo:
  - .
  gateways:
  - istio-system/mw-shop-prod-web-external-istio-ingressgateway-dkamwivhsveal7jh
  hosts:
  - web.example.com
  http:
  - route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 80
  tls:
  - match:
    - port: 32443
      sniHosts:
      - web.example.com
    - port: 443
      sniHosts:
      - web.example.com
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 8443
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-pqdo5gtxf5qbckxn
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - web.shop.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-pqdo5gtxf5qbckxn
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||web.shop.mesh.internal
        service: web.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||web.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-pqdo5gtxf5qbckxn
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: web
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-allow-222gwaqljt6q5eyc
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/*
  - from:
    - source:
        principals:
        - cluster.local/ns/istio-system/sa/*
  selector:
    matchLabels:
      app: web
