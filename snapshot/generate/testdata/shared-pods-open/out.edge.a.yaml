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
    meshwright.io/intents: service/shop/prod/other
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-other-463aew5ifqh6bp7m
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
    meshwright.io/intents: service/shop/prod/other
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-other-allow-jygips3gvbrf7h2y
  namespace: shop
spec:
  rules:
  - to:
    - operation:
        ports:
        - "81"
  selector:
    matchLabels:
      app: web
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-pqdo5gtxf5qbckxn
  namespace: shop
spec:
  addresses:
  - 240.241.159.152
  endpoints:
  - address: web.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - web.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-pqdo5gtxf5qbckxn
  namespace: shop
spec:
  exportTo:
  - .
  host: web.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-pqdo5gtxf5qbckxn
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - web.shop.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-pqdo5gtxf5qbckxn
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||web.shop.mesh.internal
        service: web.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||web.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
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
        - cluster.local/ns/shop/sa/front
    to:
    - operation:
        ports:
        - "80"
  selector:
    matchLabels:
      app: web
