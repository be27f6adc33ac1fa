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
  name: mw-shop-prod-reviews-gateway-re-pagt2wulmw4ehkue
  namespace: istio-system
spec:
  addresses:
  - 192.0.0.8
  endpoints:
  - address: reviews.shop.svc.a.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - reviews.shop.svc.cluster.local
  location: MESH_INTERNAL
  ports:
  - name: http-9080
    number: 9080
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-gateway-re-pagt2wulmw4ehkue
  namespace: istio-system
spec:
  exportTo:
  - .
  host: reviews.shop.svc.cluster.local
  subsets:
  - name: remote
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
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
    mode: STRICT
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
        - b.example.com/ns/shop/sa/web
        - c.example.com/ns/shop/sa/web
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/reviews
  selector:
    matchLabels:
      app: reviews
