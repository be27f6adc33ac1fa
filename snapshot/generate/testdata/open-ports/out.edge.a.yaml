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
    meshwright.io/intents: service/shop/prod/admin
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-admin-j55j75qrgho36rc6
  namespace: shop
spec:
  mtls:
    mode: STRICT
  portLevelMtls:
    "9090":
      mode: PERMISSIVE
  selector:
    matchLabels:
      app: closed
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/admin
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-admin-allow-szkhbl7bn6lq7s7u
  namespace: shop
spec:
  rules:
  - to:
    - operation:
        ports:
        - "9091"
  selector:
    matchLabels:
      app: closed
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/closed
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-closed-ggfo2c2oahc7cfof
  namespace: shop
spec:
  addresses:
  - 240.241.185.165
  endpoints:
  - address: closed.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - closed.shop.mesh.internal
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
    meshwright.io/intents: service/shop/prod/closed
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-closed-ggfo2c2oahc7cfof
  namespace: shop
spec:
  exportTo:
  - .
  host: closed.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/closed
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-closed-ggfo2c2oahc7cfof
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - closed.shop.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: closed.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/closed
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-closed-ggfo2c2oahc7cfof
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||closed.shop.mesh.internal
        service: closed.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||closed.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/closed
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-closed-ggfo2c2oahc7cfof
  namespace: shop
spec:
  mtls:
    mode: STRICT
  portLevelMtls:
    "9090":
      mode: PERMISSIVE
  selector:
    matchLabels:
      app: closed
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/closed
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-closed-allow-xp37ypo2jazs77jt
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/web
    to:
    - operation:
        ports:
        - "8080"
  - to:
    - operation:
        ports:
        - "9090"
  selector:
    matchLabels:
      app: closed
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/plain
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: plain
  namespace: shop
spec:
  ports:
  - name: http-80
    port: 80
    protocol: TCP
    targetPort: 80
  selector:
    app: plain
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/plain
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-plain-gkvufqoss476f223
  namespace: shop
spec:
  ingress:
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: shop
      podSelector:
        matchLabels:
          app: web
    ports:
    - port: 80
      protocol: TCP
  - from:
    - namespaceSelector: {}
    ports:
    - port: 9090
      protocol: TCP
  podSelector:
    matchLabels:
      app: plain
  policyTypes:
  - Ingress
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/unrestricted
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-unrestricted-2qr5fi643pwzs7dt
  namespace: shop
spec:
  mtls:
    mode: STRICT
  portLevelMtls:
    "9090":
      mode: PERMISSIVE
  selector:
    matchLabels:
      app: unrestricted
