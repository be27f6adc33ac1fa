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
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-one-y7nals5zezyy4nlk
  namespace: shop
spec:
  addresses:
  - 240.241.153.115
  endpoints:
  - address: cart.shop.svc.cluster.local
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
  - name: tcp-5432
    number: 5432
    protocol: TCP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-one-service-kr2h4p3iw6kzzh2w
  namespace: shop
spec:
  host: cart.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-one-y7nals5zezyy4nlk
  namespace: shop
spec:
  exportTo:
  - .
  host: cart.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-one-external-istio-ingressgateway-j3fgdz3thtqlc7jb
  namespace: istio-ingress
spec:
  selector:
    istio: ingressgateway
  servers:
  - hosts:
    - ./cart.shop.mesh.internal
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-one-external-istio-ingressgateway-j3fgdz3thtqlc7jb
  namespace: istio-ingress
spec:
  exportTo:
  - .
  gateways:
  - istio-ingress/mw-shop-prod-one-external-istio-ingressgateway-j3fgdz3thtqlc7jb
  hosts:
  - cart.shop.mesh.internal
  http:
  - route:
    - destination:
        host: cart.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-one-y7nals5zezyy4nlk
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
  tcp:
  - match:
    - port: 5432
    route:
    - destination:
        host: cart.shop.svc.cluster.local
        port:
          number: 5432
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-one-y7nals5zezyy4nlk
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-one-external-vu6qakhrryjoyhbe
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
        - "80"
  selector:
    matchLabels:
      app: cart
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-one-front-allow-bevgrlqvx5b753zk
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/*
    to:
    - operation:
        ports:
        - "80"
  selector:
    matchLabels:
      app: cart
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/two
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-two-external-istio-ingressgateway-dkgvgehqmx3w3nv4
  namespace: istio-ingress
spec:
  selector:
    istio: ingressgateway
  servers:
  - hosts:
    - ./cart.shop.mesh.internal
    port:
      name: tcp-5432
      number: 5432
      protocol: TCP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/two
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-two-external-istio-ingressgateway-dkgvgehqmx3w3nv4
  namespace: istio-ingress
spec:
  exportTo:
  - .
  gateways:
  - istio-ingress/mw-shop-prod-two-external-istio-ingressgateway-dkgvgehqmx3w3nv4
  hosts:
  - cart.shop.mesh.internal
  tcp:
  - match:
    - port: 5432
    route:
    - destination:
        host: cart.shop.svc.cluster.local
        port:
          number: 5432
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/two
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-two-aq7ql5aabubph6cx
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/two
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-two-back-allow-qsxf65jhps5ebi3x
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/*
    to:
    - operation:
        ports:
        - "5432"
        - "80"
  selector:
    matchLabels:
      app: cart
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/two
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-two-external-qnkarn2g74vduzvw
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
        - "5432"
  selector:
    matchLabels:
      app: cart
