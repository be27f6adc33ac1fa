apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: group/shop/batch
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: shop
spec: {}
---
apiVersion: networking.istio.io/v1
kind: Sidecar
metadata:
  annotations:
    meshwright.io/intents: group/shop/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-a3yjwysozwsbhu5y
  namespace: shop
spec:
  egress:
  - hosts:
    - '*/catalog.shop.mesh.internal'
    - '*/metrics.tools.mesh.internal'
    - ./catalog.shop.svc.cluster.local
    - ./mail.example.com
    - istio-system/*
    - tools/metrics.tools.svc.cluster.local
---
apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: group/shop/tools
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: tools
spec: {}
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: shop
spec:
  addresses:
  - 240.241.172.185
  endpoints:
  - address: catalog.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - catalog.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: tools
spec:
  addresses:
  - 240.241.172.185
  endpoints:
  - address: catalog.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - catalog.shop.mesh.internal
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
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: shop
spec:
  exportTo:
  - .
  host: catalog.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: tools
spec:
  exportTo:
  - .
  host: catalog.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - catalog.shop.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: catalog.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: tools
spec:
  exportTo:
  - .
  hosts:
  - catalog.shop.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: catalog.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||catalog.shop.mesh.internal
        service: catalog.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||catalog.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: tools
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||catalog.shop.mesh.internal
        service: catalog.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||catalog.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: catalog
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-allow-4zbpfbgv3oreoxim
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/job
  - from:
    - source:
        principals:
        - cluster.local/ns/tools/sa/probe
  selector:
    matchLabels:
      app: catalog
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/tools/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-tools-metrics-jdu6pffcpckgowlg
  namespace: shop
spec:
  addresses:
  - 240.241.200.167
  endpoints:
  - address: metrics.tools.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - metrics.tools.mesh.internal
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
    meshwright.io/intents: service/shop/tools/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-tools-metrics-jdu6pffcpckgowlg
  namespace: shop
spec:
  exportTo:
  - .
  host: metrics.tools.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/tools/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-tools-metrics-jdu6pffcpckgowlg
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - metrics.tools.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: metrics.tools.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/tools/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-tools-metrics-jdu6pffcpckgowlg
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||metrics.tools.mesh.internal
        service: metrics.tools.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||metrics.tools.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/tools/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-tools-metrics-jdu6pffcpckgowlg
  namespace: tools
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: metrics
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/tools/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-tools-metrics-allow-xtxdh3txx7zpvm45
  namespace: tools
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/probe
  selector:
    matchLabels:
      app: metrics
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: istioresource/shop/tools/mail
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mail
  namespace: shop
spec:
  hosts:
  - mail.example.com
  ports:
  - name: smtp
    number: 25
    protocol: TCP
  resolution: DNS
