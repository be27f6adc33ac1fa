apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/batch
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: shop
spec: {}
---
apiVersion: networking.istio.io/v1
kind: Sidecar
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-ggx2nvddst4e7vd4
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/tools
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: tools
spec: {}
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-4zu4txpa44mhcfp5
  namespace: shop
spec:
  addresses:
  - 240.241.172.185
  endpoints:
  - address: catalog.shop.svc.cluster.local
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-4zu4txpa44mhcfp5
  namespace: tools
spec:
  addresses:
  - 240.241.172.185
  endpoints:
  - address: catalog.shop.svc.cluster.local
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-4zu4txpa44mhcfp5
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-service-w5cakmjxtk3lybtc
  namespace: shop
spec:
  host: catalog.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-4zu4txpa44mhcfp5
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-4zu4txpa44mhcfp5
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-4zu4txpa44mhcfp5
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
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-4zu4txpa44mhcfp5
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-job-allow-lmnpsrjyk56bedcu
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/job
  selector:
    matchLabels:
      app: catalog
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-probe-allow-dbxbv4mbyjjvguct
  namespace: shop
spec:
  rules:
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/tools/traffic-group-intents/main/inbound-intents/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-tools-metrics-gvfjyltor6mygnuz
  namespace: shop
spec:
  addresses:
  - 240.241.200.167
  endpoints:
  - address: metrics.tools.svc.cluster.local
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/tools/traffic-group-intents/main/inbound-intents/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-tools-metrics-gvfjyltor6mygnuz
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
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/tools/traffic-group-intents/main/inbound-intents/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-tools-metrics-service-nclb6l3pdnqkw4g5
  namespace: tools
spec:
  host: metrics.tools.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/tools/traffic-group-intents/main/inbound-intents/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-tools-metrics-gvfjyltor6mygnuz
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
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/tools/traffic-group-intents/main/inbound-intents/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-tools-metrics-gvfjyltor6mygnuz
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/tools/traffic-group-intents/main/inbound-intents/metrics
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-tools-metrics-probe-allow-pcm6mz2j5sylpep2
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/tools/traffic-group-intents/main/istio-resources/mail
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
