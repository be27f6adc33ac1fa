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
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-external-istio-ingressgateway-dkamwivhsveal7jh
  namespace: istio-ingress
spec:
  selector:
    istio: ingressgateway
  servers:
  - hosts:
    - ./web.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
  - hosts:
    - ./web.example.com
    port:
      name: tcp-3306
      number: 3306
      protocol: TCP
  - hosts:
    - ./web.example.com
    port:
      name: https
      number: 443
      protocol: TLS
    tls:
      mode: PASSTHROUGH
  - hosts:
    - ./web.example.com
    port:
      name: tcp-27017
      number: 27017
      protocol: TCP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-external-istio-ingressgateway-dkamwivhsveal7jh
  namespace: istio-ingress
spec:
  exportTo:
  - .
  gateways:
  - istio-ingress/mw-shop-prod-web-external-istio-ingressgateway-dkamwivhsveal7jh
  hosts:
  - web.example.com
  http:
  - route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 9090
  tcp:
  - match:
    - port: 3306
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 3306
  - match:
    - port: 27017
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 27017
  tls:
  - match:
    - port: 443
      sniHosts:
      - web.example.com
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 8443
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
        - cluster.local/ns/istio-ingress/sa/*
    to:
    - operation:
        ports:
        - "27017"
        - "3306"
        - "8443"
        - "9090"
  selector:
    matchLabels:
      app: web
