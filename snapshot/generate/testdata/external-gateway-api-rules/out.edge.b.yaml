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
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/copy
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-copy-yvpnwh7yefb4q4iq
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: copy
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
  - match:
    - uri:
        exact: /old
    - uri:
        exact: /older
    name: moved
    redirect:
      redirectCode: 302
      uri: /new
  - match:
    - method:
        regex: POST|PUT
      uri:
        exact: /login
    name: login
    redirect:
      authority: accounts.example.com
      scheme: https
  - match:
    - uri:
        exact: /health
    name: health
    rewrite:
      authority: health.example.com
      uri: /internal/health
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 80
    timeout: 1.500s
  - match:
    - method:
        exact: POST
    mirror:
      host: copy.shop.svc.cluster.local
      port:
        number: 8080
    mirrorPercentage:
      value: 10
    name: writes
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 80
    timeout: 150s
  - headers:
      request:
        remove:
        - x-debug
        set:
          x-beta: "yes"
      response:
        add:
          x-served-by: beta
    match:
    - headers:
        x-stage:
          exact: beta
        x-user:
          regex: '[0-9]+'
    - queryParams:
        stage:
          exact: beta
      uri:
        prefix: /
    name: beta
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 80
  - route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-service-4rk5u5yinxnh7qs3
  namespace: shop
spec:
  exportTo:
  - shop
  hosts:
  - web.shop.svc.cluster.local
  http:
  - match:
    - port: 80
      uri:
        exact: /old
    - port: 80
      uri:
        exact: /older
    name: moved
    redirect:
      redirectCode: 302
      uri: /new
  - match:
    - method:
        regex: POST|PUT
      port: 80
      uri:
        exact: /login
    name: login
    redirect:
      authority: accounts.example.com
      scheme: https
  - match:
    - port: 80
      uri:
        exact: /health
    name: health
    rewrite:
      authority: health.example.com
      uri: /internal/health
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 80
    timeout: 1.500s
  - match:
    - method:
        exact: POST
      port: 80
    name: writes
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 80
    timeout: 150s
  - headers:
      request:
        remove:
        - x-debug
        set:
          x-beta: "yes"
      response:
        add:
          x-served-by: beta
    match:
    - headers:
        x-stage:
          exact: beta
        x-user:
          regex: '[0-9]+'
      port: 80
    - port: 80
      queryParams:
        stage:
          exact: beta
      uri:
        prefix: /
    name: beta
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 80
  - match:
    - port: 80
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 80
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
  selector:
    matchLabels:
      app: web
