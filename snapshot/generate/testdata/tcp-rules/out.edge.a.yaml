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
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: shop
spec:
  addresses:
  - 240.241.254.138
  endpoints:
  - address: db.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - db.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: tcp-5432
    number: 5432
    protocol: TCP
  - name: tcp-admin
    number: 5433
    protocol: TCP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: shop
spec:
  exportTo:
  - .
  host: db.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - db.shop.mesh.internal
  tcp:
  - match:
    - port: 5432
    route:
    - destination:
        host: db.shop.svc.cluster.local
        port:
          number: 5432
  - match:
    - port: 5433
    route:
    - destination:
        host: db.shop.svc.cluster.local
        port:
          number: 5433
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|5432||db.shop.mesh.internal
        service: db.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|5432||db.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|5433||db.shop.mesh.internal
        service: db.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|5433||db.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: db
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-allow-45gvbvqpjwdxry75
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/ban
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/odd
    to:
    - operation:
        ports:
        - "5432"
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/web
    to:
    - operation:
        ports:
        - "15433"
  selector:
    matchLabels:
      app: db
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ban-deny-3ipxjpetko62xmc4
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/ban
  selector:
    matchLabels:
      app: db
