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
  - headers:
      request:
        set:
          x-checked: "yes"
    match:
    - port: 9090
      uri:
        exact: /shop.v1.Cart/Checkout
    name: checkout
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 9090
  - headers:
      response:
        add:
          x-served-by: beta
    match:
    - headers:
        x-stage:
          exact: beta
      port: 9090
    name: beta
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 9090
  - match:
    - port: 9090
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 9090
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
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-external-istio-ingressgateway-dkamwivhsveal7jh
  namespace: istio-ingress
spec:
  addresses:
  - type: Hostname
    value: istio-ingressgateway.istio-ingress.svc.cluster.local
  gatewayClassName: istio
  listeners:
  - allowedRoutes:
      kinds:
      - group: gateway.networking.k8s.io
        kind: GRPCRoute
      namespaces:
        from: Same
    hostname: web.example.com
    name: http
    port: 80
    protocol: HTTP
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-external-i-n357nbatqvd65cju
  namespace: istio-ingress
spec:
  hostnames:
  - web.example.com
  parentRefs:
  - name: mw-shop-prod-web-external-istio-ingressgateway-dkamwivhsveal7jh
    sectionName: http
  rules:
  - backendRefs:
    - name: web
      namespace: shop
      port: 9090
    filters:
    - requestHeaderModifier:
        set:
        - name: x-checked
          value: "yes"
      type: RequestHeaderModifier
    matches:
    - method:
        method: Checkout
        service: shop.v1.Cart
        type: Exact
  - backendRefs:
    - name: web
      namespace: shop
      port: 9090
    filters:
    - responseHeaderModifier:
        add:
        - name: x-served-by
          value: beta
      type: ResponseHeaderModifier
    matches:
    - headers:
      - name: x-stage
        type: Exact
        value: beta
  - backendRefs:
    - name: web
      namespace: shop
      port: 9090
---
apiVersion: gateway.networking.k8s.io/v1beta1
kind: ReferenceGrant
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-external-5qviczkrjoj4hu5u
  namespace: shop
spec:
  from:
  - group: gateway.networking.k8s.io
    kind: GRPCRoute
    namespace: istio-ingress
  to:
  - group: ""
    kind: Service
    name: web
