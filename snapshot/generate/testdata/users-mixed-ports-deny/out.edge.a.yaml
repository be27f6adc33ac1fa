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
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - reviews.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  - name: tcp-data
    number: 9000
    protocol: TCP
  - name: tls-raw
    number: 9443
    protocol: TLS
  resolution: DNS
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
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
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
  hosts:
  - reviews.shop.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: reviews.shop.svc.cluster.local
        port:
          number: 80
  tcp:
  - match:
    - port: 9000
    route:
    - destination:
        host: reviews.shop.svc.cluster.local
        port:
          number: 9000
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||reviews.shop.mesh.internal
        service: reviews.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||reviews.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|9000||reviews.shop.mesh.internal
        service: reviews.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|9000||reviews.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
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
kind: RequestAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-h4eydzdcwgj3t4nq
  namespace: shop
spec:
  jwtRules:
  - issuer: https://login.example
    jwksUri: https://login.example/keys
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
        - cluster.local/ns/shop/sa/both-ports
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/everywhere
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/http-port
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/tcp-port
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
  name: mw-shop-prod-reviews-both-ports-deny-meqq5h44mtl2cbfl
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/both-ports
    to:
    - operation:
        ports:
        - "19000"
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/both-ports
        requestPrincipals:
        - https://login.example/alice
    to:
    - operation:
        ports:
        - "8080"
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
  name: mw-shop-prod-reviews-everywhere-deny-bjc7wl2g2h4uizfl
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/everywhere
        requestPrincipals:
        - https://login.example/alice
    to:
    - operation:
        notPorts:
        - "19000"
        - "9443"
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
  name: mw-shop-prod-reviews-http-port-deny-sud7ifeazo75i3gc
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/http-port
        requestPrincipals:
        - https://login.example/alice
    to:
    - operation:
        ports:
        - "8080"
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
  name: mw-shop-prod-reviews-tcp-port-deny-e2pcvyhrdrxy7tub
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/tcp-port
    to:
    - operation:
        notPorts:
        - "19000"
        - "8080"
  selector:
    matchLabels:
      app: reviews
