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
        kind: HTTPRoute
      namespaces:
        from: Same
    hostname: web.example.com
    name: http
    port: 80
    protocol: HTTP
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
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
  - filters:
    - requestRedirect:
        path:
          replaceFullPath: /new
          type: ReplaceFullPath
        statusCode: 302
      type: RequestRedirect
    matches:
    - path:
        type: Exact
        value: /old
    - path:
        type: Exact
        value: /older
  - filters:
    - requestRedirect:
        hostname: accounts.example.com
        scheme: https
        statusCode: 301
      type: RequestRedirect
    matches:
    - method: POST
      path:
        type: Exact
        value: /login
    - method: PUT
      path:
        type: Exact
        value: /login
  - backendRefs:
    - name: web
      namespace: shop
      port: 80
    filters:
    - type: URLRewrite
      urlRewrite:
        hostname: health.example.com
        path:
          replaceFullPath: /internal/health
          type: ReplaceFullPath
    matches:
    - path:
        type: Exact
        value: /health
    timeouts:
      request: 1s500ms
  - backendRefs:
    - name: web
      namespace: shop
      port: 80
    filters:
    - requestMirror:
        backendRef:
          name: copy
          namespace: shop
          port: 8080
        percent: 10
      type: RequestMirror
    matches:
    - method: POST
      path:
        type: PathPrefix
        value: /
    timeouts:
      request: 2m30s
  - backendRefs:
    - name: web
      namespace: shop
      port: 80
    filters:
    - requestHeaderModifier:
        remove:
        - x-debug
        set:
        - name: x-beta
          value: "yes"
      type: RequestHeaderModifier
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
      - name: x-user
        type: RegularExpression
        value: '[0-9]+'
      path:
        type: PathPrefix
        value: /
    - path:
        type: PathPrefix
        value: /
      queryParams:
      - name: stage
        type: Exact
        value: beta
  - backendRefs:
    - name: web
      namespace: shop
      port: 80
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
    kind: HTTPRoute
    namespace: istio-ingress
  to:
  - group: ""
    kind: Service
    name: web
---
apiVersion: gateway.networking.k8s.io/v1beta1
kind: ReferenceGrant
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-mirror-gizzno2lmhv56egu
  namespace: shop
spec:
  from:
  - group: gateway.networking.k8s.io
    kind: HTTPRoute
    namespace: istio-ingress
  to:
  - group: ""
    kind: Service
    name: copy
