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
    meshwright.io/intents: service/shop/prod/dns
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-dns-yrggtodtnu6s6nfr
  namespace: shop
spec:
  addresses:
  - 240.241.139.88
  endpoints:
  - address: dns.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - dns.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: tcp-53
    number: 53
    protocol: TCP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/dns
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-dns-yrggtodtnu6s6nfr
  namespace: shop
spec:
  exportTo:
  - .
  host: dns.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/dns
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-dns-yrggtodtnu6s6nfr
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - dns.shop.mesh.internal
  tcp:
  - match:
    - port: 53
    route:
    - destination:
        host: dns.shop.svc.cluster.local
        port:
          number: 53
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/dns
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-dns-yrggtodtnu6s6nfr
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|53||dns.shop.mesh.internal
        service: dns.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|53||dns.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/dns
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-dns-yrggtodtnu6s6nfr
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: dns
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/dns
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-dns-allow-gaibyod7wrxa7uew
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
        - "5353"
  selector:
    matchLabels:
      app: dns
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/quiet
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: quiet
  namespace: shop
spec:
  ports:
  - name: tcp-7000
    port: 7000
    protocol: TCP
    targetPort: 7000
  selector:
    app: dns
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/quiet
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-quiet-qp5rkziplzdiaylx
  namespace: shop
spec:
  ingress:
  - from:
    - namespaceSelector: {}
    ports:
    - port: 5353
      protocol: TCP
  podSelector:
    matchLabels:
      app: dns
  policyTypes:
  - Ingress
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/udp
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: dns-udp
  namespace: shop
spec:
  ports:
  - name: udp-53
    port: 53
    protocol: UDP
    targetPort: 5353
  selector:
    app: dns
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/udp
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-udp-zr2oo5mcifnmbxhq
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
    - port: 5353
      protocol: UDP
  - from:
    - namespaceSelector: {}
    ports:
    - port: 5353
      protocol: TCP
  podSelector:
    matchLabels:
      app: dns
  policyTypes:
  - Ingress
