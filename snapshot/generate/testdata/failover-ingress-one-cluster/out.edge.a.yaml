apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: shop
spec: {}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-service-yu4avm2zndxcx7nd
  namespace: shop
spec:
  host: cart.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-external-ingressgateway-yrlwtpz2n26mfkal
  namespace: istio-system
spec:
  selector:
    istio: ingressgateway
  servers:
  - hosts:
    - ./cart.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-external-ingressgateway-yrlwtpz2n26mfkal
  namespace: istio-system
spec:
  exportTo:
  - .
  gateways:
  - istio-system/mw-shop-prod-cart-external-ingressgateway-yrlwtpz2n26mfkal
  hosts:
  - cart.example.com
  http:
  - route:
    - destination:
        host: cart.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-wokhlfuo5ok3g3vu
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: cart
---
apiVersion: security.istio.io/v1
kind: RequestAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-wokhlfuo5ok3g3vu
  namespace: shop
spec:
  jwtRules:
  - issuer: https://id.example.com
    jwksUri: https://id.example.com/keys
  selector:
    matchLabels:
      app: cart
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-allow-jod7bazfcsisfxce
  namespace: shop
spec:
  selector:
    matchLabels:
      app: cart
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-external-sqrtqtajlueixwfd
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/istio-system/sa/*
        requestPrincipals:
        - https://id.example.com/*
    to:
    - operation:
        ports:
        - "8080"
  selector:
    matchLabels:
      app: cart
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-peers-ixhel3ccgr24x2wv
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/cart
  selector:
    matchLabels:
      app: cart
