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
  - name: mysql-5432
    number: 5432
    protocol: MYSQL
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
    loadBalancer:
      simple: LEAST_REQUEST
      warmupDurationSecs: 30s
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-service-bfgpimlgzrv2djqy
  namespace: shop
spec:
  host: db.shop.svc.cluster.local
  trafficPolicy:
    loadBalancer:
      localityLbSetting:
        enabled: false
      simple: LEAST_REQUEST
      warmupDurationSecs: 30s
    outlierDetection:
      consecutive5xxErrors: 0
      minHealthPercent: 1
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
        - cluster.local/ns/shop/sa/*
  selector:
    matchLabels:
      app: db
