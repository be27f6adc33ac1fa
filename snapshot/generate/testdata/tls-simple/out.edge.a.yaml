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
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: shop
spec:
  addresses:
  - 240.241.83.116
  endpoints:
  - address: reviews.shop.svc.cluster.local.
  exportTo:
  - .
  hosts:
  - reviews.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: https-9080
    number: 9080
    protocol: HTTPS
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-gateway-zhjb5n63alc2ckwd
  namespace: istio-system
spec:
  exportTo:
  - .
  host: reviews.shop.svc.cluster.local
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
    tls:
      mode: DISABLE
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: shop
spec:
  exportTo:
  - .
  host: reviews.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: DISABLE
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-service-fftu7he337k6njwz
  namespace: shop
spec:
  host: reviews.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: DISABLE
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: istio-system
spec:
  selector:
    istio: eastwestgateway
  servers:
  - hosts:
    - reviews.shop.svc.cluster.local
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
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: shop
spec:
  mtls:
    mode: PERMISSIVE
  selector:
    matchLabels:
      app: reviews
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-allow-galkjl5ixmejow7d
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/*
  selector:
    matchLabels:
      app: reviews
