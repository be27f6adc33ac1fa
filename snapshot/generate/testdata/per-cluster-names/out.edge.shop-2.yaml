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
kind: Sidecar
metadata:
  annotations:
    meshwright.io/intents: group/retail/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-rvfljx43fzi5t4cp
  namespace: shop
spec:
  egress:
  - hosts:
    - '*/printer.shop.mesh.internal'
    - ./printer.shop.svc.cluster.local
    - istio-system/*
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-q473kh3boqw6h44s
  namespace: shop
spec:
  addresses:
  - 240.241.38.177
  endpoints:
  - address: printer.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - printer.shop.mesh.internal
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
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-gateway-3kblcud4monbl7bi
  namespace: istio-system
spec:
  exportTo:
  - .
  host: printer.shop.svc.cluster.local
  subsets:
  - name: remote
    trafficPolicy:
      connectionPool:
        tcp:
          connectTimeout: 10s
      loadBalancer:
        localityLbSetting:
          enabled: false
        simple: LEAST_REQUEST
      outlierDetection:
        consecutive5xxErrors: 0
      tls:
        mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-q473kh3boqw6h44s
  namespace: shop
spec:
  exportTo:
  - .
  host: printer.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-q473kh3boqw6h44s
  namespace: istio-system
spec:
  selector:
    istio: eastwestgateway
  servers:
  - hosts:
    - printer.shop.svc.cluster.local
    port:
      name: tls
      number: 15443
      protocol: TLS
    tls:
      mode: AUTO_PASSTHROUGH
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-q473kh3boqw6h44s
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - printer.shop.mesh.internal
  http:
  - match:
    - port: 8080
    route:
    - destination:
        host: printer.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-q473kh3boqw6h44s
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|8080||printer.shop.mesh.internal
        service: printer.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|8080||printer.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-q473kh3boqw6h44s
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: printer
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/retail/prod/printer
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-printer-allow-74jnpdjjll2f3ulw
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - center.example/ns/shop/sa/office
    to:
    - operation:
        ports:
        - "8080"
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
        - cluster.local/ns/shop/sa/printer
  selector:
    matchLabels:
      app: printer
