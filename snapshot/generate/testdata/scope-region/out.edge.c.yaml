apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: group/retail/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: shop
spec: {}
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-yewvkgcid26mfxn2
  namespace: shop
spec:
  addresses:
  - 240.241.140.154
  endpoints:
  - address: stock.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - stock.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-8080
    number: 8080
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-yewvkgcid26mfxn2
  namespace: shop
spec:
  exportTo:
  - .
  host: stock.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-external-ingressgateway-jeiph3semdo7g6ly
  namespace: istio-system
spec:
  selector:
    istio: ingressgateway
  servers:
  - hosts:
    - ./stock.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-external-ingressgateway-jeiph3semdo7g6ly
  namespace: istio-system
spec:
  exportTo:
  - .
  gateways:
  - istio-system/mw-retail-prod-stock-external-ingressgateway-jeiph3semdo7g6ly
  hosts:
  - stock.example.com
  http:
  - match:
    - uri:
        prefix: /reports
    name: reports
    route:
    - destination:
        host: stock.shop.svc.cluster.local
        port:
          number: 8080
  - route:
    - destination:
        host: stock.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-service-ty6qyfmzjzunstja
  namespace: shop
spec:
  exportTo:
  - shop
  hosts:
  - stock.shop.svc.cluster.local
  http:
  - match:
    - port: 8080
      uri:
        prefix: /reports
    name: reports
    route:
    - destination:
        host: stock.shop.svc.cluster.local
        port:
          number: 8080
  - match:
    - port: 8080
    route:
    - destination:
        host: stock.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-yewvkgcid26mfxn2
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - stock.shop.mesh.internal
  http:
  - match:
    - port: 8080
      uri:
        prefix: /reports
    name: reports
    route:
    - destination:
        host: stock.shop.svc.cluster.local
        port:
          number: 8080
  - match:
    - port: 8080
    route:
    - destination:
        host: stock.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-yewvkgcid26mfxn2
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|8080||stock.shop.mesh.internal
        service: stock.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|8080||stock.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-yewvkgcid26mfxn2
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: stock
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-allow-4sqjrvyf2ybwfl6a
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/till
    to:
    - operation:
        ports:
        - "8080"
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/stock
  - from:
    - source:
        principals:
        - cluster.local/ns/istio-system/sa/*
    to:
    - operation:
        ports:
        - "8080"
  selector:
    matchLabels:
      app: stock
