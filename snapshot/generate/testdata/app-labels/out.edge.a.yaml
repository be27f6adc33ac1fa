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
    meshwright.io/intents: service/shop/prod/all
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-all-gjv46qxfddqtnvsj
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      name: api
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-o35ng3v4rmupqzxw
  namespace: shop
spec:
  addresses:
  - 240.241.212.221
  endpoints:
  - address: api.shop.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - api.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: DNS
  subjectAltNames:
  - spiffe://cluster.local/ns/shop/sa/api
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-o35ng3v4rmupqzxw
  namespace: shop
spec:
  exportTo:
  - .
  host: api.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-o35ng3v4rmupqzxw
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - api.shop.mesh.internal
  http:
  - match:
    - port: 80
      sourceLabels:
        name: web
        release: a
    name: patient
    route:
    - destination:
        host: api.shop.svc.cluster.local
        port:
          number: 80
    timeout: 30s
  - match:
    - port: 80
    route:
    - destination:
        host: api.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-service-yy3ichwjpzuk7mhr
  namespace: shop
spec:
  exportTo:
  - shop
  hosts:
  - api.shop.svc.cluster.local
  http:
  - match:
    - port: 80
      sourceLabels:
        name: web
        release: a
      sourceNamespace: shop
    name: patient
    route:
    - destination:
        host: api.shop.svc.cluster.local
        port:
          number: 80
    timeout: 30s
  - match:
    - port: 80
    route:
    - destination:
        host: api.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-o35ng3v4rmupqzxw
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||api.shop.mesh.internal
        service: api.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||api.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-o35ng3v4rmupqzxw
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      name: api
      release: a
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-allow-qheylunpzver5hln
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/batch
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/web
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/api
  selector:
    matchLabels:
      name: api
      release: a
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: db
  namespace: shop
spec:
  ports:
  - name: tcp-5432
    port: 5432
    protocol: TCP
    targetPort: 5432
  selector:
    name: db
    release: a
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: shop
spec:
  ingress:
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: shop
      podSelector:
        matchLabels:
          name: web
          release: a
    ports:
    - port: 5432
      protocol: TCP
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: shop
      podSelector:
        matchLabels:
          name: db
          release: a
  podSelector:
    matchLabels:
      name: db
      release: a
  policyTypes:
  - Ingress
