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
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-service-yy3ichwjpzuk7mhr
  namespace: shop
spec:
  host: api.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
      sni: api.shop.svc.cluster.local
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-in-3jgpveam5k7kdikc
  namespace: edge
spec:
  selector:
    istio: in
  servers:
  - hosts:
    - ./api.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-in-3jgpveam5k7kdikc
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-api-external-in-3jgpveam5k7kdikc
  hosts:
  - api.example.com
  http:
  - route:
    - destination:
        host: api.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-o35ng3v4rmupqzxw
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: api
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-allow-qheylunpzver5hln
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
    when:
    - key: remote.ip
      values:
      - 203.0.113.0/24
  selector:
    matchLabels:
      app: api
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api-public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-public-external-in-sr6edbiahuouylhf
  namespace: edge
spec:
  selector:
    istio: in
  servers:
  - hosts:
    - ./public.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api-public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-public-external-in-sr6edbiahuouylhf
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-api-public-external-in-sr6edbiahuouylhf
  hosts:
  - public.example.com
  http:
  - route:
    - destination:
        host: api.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api-public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-public-4gg52zfcgdf2blmn
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: api
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api-public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-public-allow-iyutkffsi4n67joh
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - nobody.invalid/ns/none/sa/none
  selector:
    matchLabels:
      app: api
