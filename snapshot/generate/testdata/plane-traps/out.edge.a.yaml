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
    - '*/api.shop.mesh.internal'
    - '*/bare.shop.mesh.internal'
    - '*/open.shop.mesh.internal'
    - '*/plain.shop.mesh.internal'
    - ./*
    - ./api.shop.svc.cluster.local
    - ./bare.shop.svc.cluster.local
    - ./open.shop.svc.cluster.local
    - ./outside.shop.svc.cluster.local
    - ./pay.example.net
    - ./plain.shop.svc.cluster.local
    - istio-system/*
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  annotations:
    gateway.istio.io/service-account: mw-shop-prod-waypoint-lvpqbz2yluobl5ho
    meshwright.io/intents: group/shop/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-waypoint-lvpqbz2yluobl5ho
  namespace: shop
spec:
  gatewayClassName: istio-waypoint
  listeners:
  - name: mesh
    port: 15008
    protocol: HBONE
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: service/shop/prod/api
  labels:
    applyset.kubernetes.io/part-of: ""
    istio.io/use-waypoint: mw-shop-prod-waypoint-lvpqbz2yluobl5ho
  name: api
  namespace: shop
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
    istio.io/use-waypoint: mw-shop-prod-waypoint-lvpqbz2yluobl5ho
  name: mw-shop-prod-api-o35ng3v4rmupqzxw
  namespace: shop
spec:
  addresses:
  - 240.241.212.221
  hosts:
  - api.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-81
    number: 81
    protocol: HTTP
    targetPort: 81
  resolution: STATIC
  workloadSelector:
    labels:
      app: api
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
  name: mw-shop-prod-api-service-yy3ichwjpzuk7mhr
  namespace: shop
spec:
  hosts:
  - api.shop.svc.cluster.local
  - api.shop.mesh.internal
  http:
  - headers: {}
    match:
    - port: 81
      uri:
        prefix: /v1/
    name: strip
    route:
    - destination:
        host: api.shop.svc.cluster.local
        port:
          number: 81
  - match:
    - port: 81
    route:
    - destination:
        host: api.shop.svc.cluster.local
        port:
          number: 81
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
    meshwright.io/policy-filter: "true"
  name: mw-shop-prod-api-paths-jwjlam7zr3euctw4
  namespace: shop
spec:
  configPatches:
  - applyTo: NETWORK_FILTER
    match:
      context: SIDECAR_INBOUND
      listener:
        filterChain:
          filter:
            name: envoy.filters.network.http_connection_manager
    patch:
      operation: MERGE
      value:
        typed_config:
          '@type': type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          merge_slashes: true
          normalize_path: true
          path_with_escaped_slashes_action: REJECT_REQUEST
  workloadSelector:
    labels:
      app: api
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
      app: api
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
        - cluster.local/ns/shop/sa/web
    to:
    - operation:
        ports:
        - "81"
    when:
    - key: remote.ip
      notValues:
      - 0.0.0.0
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/mw-shop-prod-waypoint-lvpqbz2yluobl5ho
    to:
    - operation:
        ports:
        - "81"
  selector:
    matchLabels:
      app: api
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-allow-zyndwhfjvk3nbhak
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
        - "81"
  targetRefs:
  - kind: Service
    name: api
  - group: networking.istio.io
    kind: ServiceEntry
    name: mw-shop-prod-api-o35ng3v4rmupqzxw
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-deny-eifiy5k6qfzkih4w
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/shop/sa/mw-shop-prod-waypoint-lvpqbz2yluobl5ho
        principals:
        - cluster.local/ns/shop/sa/web
    to:
    - operation:
        notPorts:
        - "15008"
        paths:
        - /admin
        - /admin/*
        - /admin;*
    when:
    - key: request.headers[x-role]
      values:
      - guest
  selector:
    matchLabels:
      app: api
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-web-deny-ueu66jtp26yqdyow
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/web
    to:
    - operation:
        paths:
        - /admin
        - /admin/*
        - /admin;*
    when:
    - key: request.headers[x-role]
      values:
      - guest
  targetRefs:
  - kind: Service
    name: api
  - group: networking.istio.io
    kind: ServiceEntry
    name: mw-shop-prod-api-o35ng3v4rmupqzxw
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/bare
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bare-mrsropy2tigphvwm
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
  podSelector:
    matchLabels:
      app: bare
  policyTypes:
  - Ingress
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/bare
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bare-mrsropy2tigphvwm
  namespace: shop
spec:
  addresses:
  - 240.241.201.163
  endpoints:
  - address: bare.shop.svc.cluster.local.
  exportTo:
  - .
  hosts:
  - bare.shop.mesh.internal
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
    meshwright.io/intents: service/shop/prod/bare
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bare-mrsropy2tigphvwm
  namespace: shop
spec:
  exportTo:
  - .
  host: bare.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: DISABLE
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/bare
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bare-service-4mq7xwohqfnob3mz
  namespace: shop
spec:
  host: bare.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: DISABLE
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/bare
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bare-mrsropy2tigphvwm
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - bare.shop.mesh.internal
  http:
  - match:
    - port: 80
    name: slow
    route:
    - destination:
        host: bare.shop.svc.cluster.local
        port:
          number: 80
    timeout: 5s
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/bare
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bare-service-4mq7xwohqfnob3mz
  namespace: shop
spec:
  hosts:
  - bare.shop.svc.cluster.local
  http:
  - match:
    - port: 80
    name: slow
    route:
    - destination:
        host: bare.shop.svc.cluster.local
        port:
          number: 80
    timeout: 5s
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/bare
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bare-mrsropy2tigphvwm
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||bare.shop.mesh.internal
        service: bare.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||bare.shop.svc.cluster.local
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: service/shop/prod/canary
  labels:
    applyset.kubernetes.io/part-of: ""
    istio.io/use-waypoint: mw-shop-prod-waypoint-lvpqbz2yluobl5ho
  name: canary
  namespace: shop
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/canary
  labels:
    app.kubernetes.io/managed-by: meshwright
    istio.io/use-waypoint: mw-shop-prod-waypoint-lvpqbz2yluobl5ho
  name: mw-shop-prod-canary-6rtu7sibimjpe5lh
  namespace: shop
spec:
  addresses:
  - 240.241.79.233
  hosts:
  - canary.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-81
    number: 81
    protocol: HTTP
    targetPort: 81
  resolution: STATIC
  workloadSelector:
    labels:
      track: canary
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/canary
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-canary-6rtu7sibimjpe5lh
  namespace: shop
spec:
  host: canary.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/canary
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-canary-service-a5tgodb4btsqc3oe
  namespace: shop
spec:
  hosts:
  - canary.shop.svc.cluster.local
  - canary.shop.mesh.internal
  http:
  - match:
    - port: 81
    name: slow
    route:
    - destination:
        host: canary.shop.svc.cluster.local
        port:
          number: 81
    timeout: 5s
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/canary
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-canary-6rtu7sibimjpe5lh
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      track: canary
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/canary
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-canary-allow-3e7p7yrdjywkjbma
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - nobody.invalid/ns/none/sa/none
  targetRefs:
  - kind: Service
    name: canary
  - group: networking.istio.io
    kind: ServiceEntry
    name: mw-shop-prod-canary-6rtu7sibimjpe5lh
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/canary
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-canary-allow-hxgsxvvrjwhe5ixa
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/mw-shop-prod-waypoint-lvpqbz2yluobl5ho
    to:
    - operation:
        ports:
        - "81"
  selector:
    matchLabels:
      track: canary
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/canary
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-canary-deny-n2wdkoe4mj6k62sa
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        principals:
        - nobody.invalid/ns/none/sa/none
  selector:
    matchLabels:
      track: canary
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: service/shop/prod/open
  labels:
    applyset.kubernetes.io/part-of: ""
    istio.io/ingress-use-waypoint: "true"
    istio.io/use-waypoint: mw-shop-prod-waypoint-lvpqbz2yluobl5ho
  name: open
  namespace: shop
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/open
  labels:
    app.kubernetes.io/managed-by: meshwright
    istio.io/use-waypoint: mw-shop-prod-waypoint-lvpqbz2yluobl5ho
  name: mw-shop-prod-open-pitf4dhmw6u5pwui
  namespace: shop
spec:
  addresses:
  - 240.241.159.216
  hosts:
  - open.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
    targetPort: 80
  resolution: STATIC
  workloadSelector:
    labels:
      app: open
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/open
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-open-pitf4dhmw6u5pwui
  namespace: shop
spec:
  host: open.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/open
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-open-pitf4dhmw6u5pwui
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: open
---
apiVersion: security.istio.io/v1
kind: RequestAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/open
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-open-obp4lfdupogf2mef
  namespace: shop
spec:
  jwtRules:
  - issuer: id.example.com
    jwksUri: https://id.example.com/keys
  targetRefs:
  - kind: Service
    name: open
  - group: networking.istio.io
    kind: ServiceEntry
    name: mw-shop-prod-open-pitf4dhmw6u5pwui
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/open
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-open-deny-b5uugezmw43mzpu6
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/shop/sa/mw-shop-prod-waypoint-lvpqbz2yluobl5ho
    to:
    - operation:
        ports:
        - "80"
  selector:
    matchLabels:
      app: open
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/outside
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: outside
  namespace: shop
spec:
  ports:
  - name: http-80
    port: 80
    protocol: TCP
    targetPort: 80
  selector:
    app: outside
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/outside
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-outside-c2rvhfl5trih7ej7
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
  podSelector:
    matchLabels:
      app: outside
  policyTypes:
  - Ingress
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/plain
  labels:
    app.kubernetes.io/managed-by: meshwright
    istio.io/use-waypoint: none
  name: mw-shop-prod-plain-gkvufqoss476f223
  namespace: shop
spec:
  addresses:
  - 240.241.177.69
  hosts:
  - plain.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
    targetPort: 80
  resolution: STATIC
  workloadSelector:
    labels:
      app: plain
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/plain
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-plain-gkvufqoss476f223
  namespace: shop
spec:
  host: plain.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/plain
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-plain-gkvufqoss476f223
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: plain
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/plain
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-plain-allow-sxwokzdcejzuvza7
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
        - "80"
  selector:
    matchLabels:
      app: plain
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/plain
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-plain-deny-pbv4my53pfaovwhd
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        principals:
        - nobody.invalid/ns/none/sa/none
  selector:
    matchLabels:
      app: plain
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-da6hyijvy7xi3vwm
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - pay.example.net
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
    targetPort: 443
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-da6hyijvy7xi3vwm
  namespace: shop
spec:
  exportTo:
  - .
  host: pay.example.net
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 80
      tls:
        caCertificates: system
        mode: SIMPLE
        sni: pay.example.net
        subjectAltNames:
        - pay.example.net
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: istioresource/shop/prod/pods
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: pods
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        namespaces:
        - guests
  selector:
    matchLabels:
      app: api
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: istioresource/shop/prod/services
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: services
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        namespaces:
        - guests
  targetRefs:
  - kind: Service
    name: api
  - kind: Service
    name: plain
