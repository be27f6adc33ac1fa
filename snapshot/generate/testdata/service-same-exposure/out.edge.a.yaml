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
    meshwright.io/intents: service/shop/prod/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-one-nm2zwwwtcbqeerif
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
  - name: tcp-5432
    number: 5432
    protocol: TCP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-one-nm2zwwwtcbqeerif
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
    meshwright.io/intents: service/shop/prod/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-one-external-istio-ingressgateway-s5okj4ggsmupsqul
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
    meshwright.io/intents: service/shop/prod/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-one-external-istio-ingressgateway-s5okj4ggsmupsqul
  namespace: istio-ingress
spec:
  exportTo:
  - .
  gateways:
  - istio-ingress/mw-shop-prod-one-external-istio-ingressgateway-s5okj4ggsmupsqul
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
    meshwright.io/intents: service/shop/prod/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-one-nm2zwwwtcbqeerif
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
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-one-nm2zwwwtcbqeerif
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
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|5432||cart.shop.mesh.internal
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
            - outbound|5432||cart.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-one-nm2zwwwtcbqeerif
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
    meshwright.io/intents: service/shop/prod/one
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-one-allow-niqjwsc3435df6lm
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
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/two
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-two-external-istio-ingressgateway-ok4cnfok42fn7n7f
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
    meshwright.io/intents: service/shop/prod/two
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-two-external-istio-ingressgateway-ok4cnfok42fn7n7f
  namespace: istio-ingress
spec:
  exportTo:
  - .
  gateways:
  - istio-ingress/mw-shop-prod-two-external-istio-ingressgateway-ok4cnfok42fn7n7f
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
    meshwright.io/intents: service/shop/prod/two
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-two-raej343hxwmtukjk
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
    meshwright.io/intents: service/shop/prod/two
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-two-allow-5waqfrcqfo77hhws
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
