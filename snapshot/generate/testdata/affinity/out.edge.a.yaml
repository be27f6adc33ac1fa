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
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-bblvyfnmzp2oximd
  namespace: shop
spec:
  addresses:
  - 240.241.153.115
  endpoints:
  - address: cart.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - cart.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: DNS
  subjectAltNames:
  - spiffe://cluster.local/ns/shop/sa/cart
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-gateway-k24otuu3elj5ypjl
  namespace: istio-system
spec:
  exportTo:
  - .
  host: cart.shop.svc.cluster.local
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
  trafficPolicy:
    connectionPool:
      tcp:
        idleTimeout: 28800s
        tcpKeepalive:
          interval: 5s
          probes: 5
          time: 60s
    loadBalancer:
      consistentHash:
        httpHeaderName: x-user
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-bblvyfnmzp2oximd
  namespace: shop
spec:
  exportTo:
  - .
  host: cart.shop.mesh.internal
  trafficPolicy:
    connectionPool:
      tcp:
        idleTimeout: 28800s
        tcpKeepalive:
          interval: 5s
          probes: 5
          time: 60s
    loadBalancer:
      consistentHash:
        httpHeaderName: x-user
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-service-nucmf52msmgqtjlj
  namespace: shop
spec:
  host: cart.shop.svc.cluster.local
  trafficPolicy:
    connectionPool:
      tcp:
        idleTimeout: 28800s
        tcpKeepalive:
          interval: 5s
          probes: 5
          time: 60s
    loadBalancer:
      consistentHash:
        httpHeaderName: x-user
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-bblvyfnmzp2oximd
  namespace: istio-system
spec:
  selector:
    istio: eastwestgateway
  servers:
  - hosts:
    - cart.shop.svc.cluster.local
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
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-bblvyfnmzp2oximd
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - cart.shop.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: cart.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-bblvyfnmzp2oximd
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||cart.shop.mesh.internal
        service: cart.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||cart.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-bblvyfnmzp2oximd
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: cart
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-allow-t7jdsitp2zalpvlp
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/web
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/cart
  selector:
    matchLabels:
      app: cart
