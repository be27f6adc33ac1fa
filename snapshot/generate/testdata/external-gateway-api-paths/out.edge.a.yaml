apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: shop
spec: {}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-service-wzzhdf5fmhoqgms6
  namespace: shop
spec:
  host: api.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
    meshwright.io/policy-filter: "true"
  name: mw-shop-prod-api-paths-er2fadv4hhdqr2xa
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-lfxmit6qlqy7atlc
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-allow-avkvr7yco2xml7ss
  namespace: shop
spec:
  selector:
    matchLabels:
      app: api
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-n4dbf6twmlxovz4n
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: api
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-in-z47fks6w2hhl7xmx
  namespace: edge
spec:
  addresses:
  - type: Hostname
    value: in.edge.svc.cluster.local
  gatewayClassName: istio
  listeners:
  - allowedRoutes:
      kinds:
      - group: gateway.networking.k8s.io
        kind: HTTPRoute
      namespaces:
        from: Same
    hostname: www.example.com
    name: https
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: star
      mode: Terminate
  - allowedRoutes:
      kinds:
      - group: gateway.networking.k8s.io
        kind: HTTPRoute
      namespaces:
        from: Same
    hostname: www.example.com
    name: http
    port: 80
    protocol: HTTP
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-in-https-d6ikde53uoi6hzkx
  namespace: edge
spec:
  hostnames:
  - www.example.com
  parentRefs:
  - name: mw-shop-prod-api-external-in-z47fks6w2hhl7xmx
    sectionName: https
  rules:
  - backendRefs:
    - name: api
      namespace: shop
      port: 8080
    matches:
    - path:
        type: PathPrefix
        value: /api
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-redirect-in-mrj476cel5q4i4qp
  namespace: edge
spec:
  hostnames:
  - www.example.com
  parentRefs:
  - name: mw-shop-prod-api-external-in-z47fks6w2hhl7xmx
    sectionName: http
  rules:
  - filters:
    - requestRedirect:
        port: 443
        scheme: https
        statusCode: 301
      type: RequestRedirect
---
apiVersion: gateway.networking.k8s.io/v1beta1
kind: ReferenceGrant
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-n4dbf6twmlxovz4n
  namespace: shop
spec:
  from:
  - group: gateway.networking.k8s.io
    kind: HTTPRoute
    namespace: edge
  to:
  - group: ""
    kind: Service
    name: api
---
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-n4dbf6twmlxovz4n
  namespace: shop
spec:
  endpoints:
  - dnsName: www.example.com
    recordType: A
    targets:
    - 198.51.100.1
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/help
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-help-service-i6p2owkastv7xqwx
  namespace: shop
spec:
  host: help.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/help
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-help-external-in-nv7vy2rlmyle6ll6
  namespace: edge
spec:
  selector:
    istio: in
  servers:
  - hosts:
    - ./help.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/help
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-help-external-in-nv7vy2rlmyle6ll6
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-help-external-in-nv7vy2rlmyle6ll6
  hosts:
  - help.example.com
  http:
  - match:
    - withoutHeaders:
        :path:
          regex: (/search)([/?].*)?
    route:
    - destination:
        host: help.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/help
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-help-7yosxfsq7ipd6cyu
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: help
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/help
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-help-allow-uaff55bixlqkocxb
  namespace: shop
spec:
  selector:
    matchLabels:
      app: help
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/help
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-help-external-7ohtfpo4nvxbw3p7
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: help
---
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/help
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-help-external-7ohtfpo4nvxbw3p7
  namespace: shop
spec:
  endpoints:
  - dnsName: help.example.com
    recordType: A
    targets:
    - 198.51.100.1
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-service-t4xnqhwiejvudbk4
  namespace: shop
spec:
  host: pages.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-service-t4xnqhwiejvudbk4
  namespace: shop
spec:
  exportTo:
  - shop
  hosts:
  - pages.shop.svc.cluster.local
  http:
  - headers:
      request:
        set:
          x-tier: beta
    match:
    - headers:
        x-beta:
          exact: "yes"
      port: 8080
    name: beta
    route:
    - destination:
        host: pages.shop.svc.cluster.local
        port:
          number: 8080
  - match:
    - port: 8080
    route:
    - destination:
        host: pages.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-nn6jtoen4xandfrl
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: pages
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-allow-wtg5q3lrswq2trss
  namespace: shop
spec:
  selector:
    matchLabels:
      app: pages
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-external-m4lgzdkjsu7pnfwx
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: pages
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-external-in-https-wfwy2gizliztpmmz
  namespace: edge
spec:
  hostnames:
  - www.example.com
  parentRefs:
  - name: mw-shop-prod-api-external-in-z47fks6w2hhl7xmx
    sectionName: https
  rules:
  - backendRefs:
    - name: pages
      namespace: shop
      port: 8080
    filters:
    - requestHeaderModifier:
        set:
        - name: x-tier
          value: beta
      type: RequestHeaderModifier
    matches:
    - headers:
      - name: x-beta
        type: Exact
        value: "yes"
      path:
        type: PathPrefix
        value: /
  - backendRefs:
    - name: pages
      namespace: shop
      port: 8080
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1beta1
kind: ReferenceGrant
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-external-m4lgzdkjsu7pnfwx
  namespace: shop
spec:
  from:
  - group: gateway.networking.k8s.io
    kind: HTTPRoute
    namespace: edge
  to:
  - group: ""
    kind: Service
    name: pages
---
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-external-m4lgzdkjsu7pnfwx
  namespace: shop
spec:
  endpoints:
  - dnsName: www.example.com
    recordType: A
    targets:
    - 198.51.100.1
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/search
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-search-service-x3zdganndyqj3gzo
  namespace: shop
spec:
  host: search.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/search
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-search-external-in-db6dd2oq3ff3dj4z
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-help-external-in-nv7vy2rlmyle6ll6
  hosts:
  - help.example.com
  http:
  - directResponse:
      status: 400
    match:
    - headers:
        :path:
          regex: (/search)([/?].*)?
      uri:
        regex: .*%(2[fF]|5[cC]).*
  - match:
    - headers:
        :path:
          regex: (/search)([/?].*)?
    name: retry
    retries:
      attempts: 2
    route:
    - destination:
        host: search.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/search
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-search-service-x3zdganndyqj3gzo
  namespace: shop
spec:
  exportTo:
  - shop
  hosts:
  - search.shop.svc.cluster.local
  http:
  - match:
    - port: 8080
    name: retry
    retries:
      attempts: 2
    route:
    - destination:
        host: search.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/search
  labels:
    app.kubernetes.io/managed-by: meshwright
    meshwright.io/policy-filter: "true"
  name: mw-shop-prod-search-paths-o6mwfolb3igsxile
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
      app: search
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/search
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-search-brwjhih5b3wkllyh
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: search
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/search
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-search-allow-pzgih2iayf3cuwgo
  namespace: shop
spec:
  selector:
    matchLabels:
      app: search
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/search
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-search-external-7gd5vchq5humtd5r
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: search
---
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/search
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-search-external-7gd5vchq5humtd5r
  namespace: shop
spec:
  endpoints:
  - dnsName: help.example.com
    recordType: A
    targets:
    - 198.51.100.1
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-service-vdtqexxsczj2dz74
  namespace: shop
spec:
  host: stores.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-54kk2lptfj7acxge
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: stores
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-allow-reqdppus6k42ykuf
  namespace: shop
spec:
  selector:
    matchLabels:
      app: stores
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-external-4pzslfa2gz75t62c
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: stores
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-external-in-ckdxkasal6dklhwe
  namespace: edge
spec:
  addresses:
  - type: Hostname
    value: in.edge.svc.cluster.local
  gatewayClassName: istio
  listeners:
  - allowedRoutes:
      kinds:
      - group: gateway.networking.k8s.io
        kind: HTTPRoute
      namespaces:
        from: Same
    hostname: '*.stores.example.com'
    name: http
    port: 80
    protocol: HTTP
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-external-in-http-qrc6w26vkilq7ghu
  namespace: edge
spec:
  hostnames:
  - '*.stores.example.com'
  parentRefs:
  - name: mw-shop-prod-stores-external-in-ckdxkasal6dklhwe
    sectionName: http
  rules:
  - backendRefs:
    - name: stores
      namespace: shop
      port: 8080
---
apiVersion: gateway.networking.k8s.io/v1beta1
kind: ReferenceGrant
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-external-4pzslfa2gz75t62c
  namespace: shop
spec:
  from:
  - group: gateway.networking.k8s.io
    kind: HTTPRoute
    namespace: edge
  to:
  - group: ""
    kind: Service
    name: stores
---
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-external-4pzslfa2gz75t62c
  namespace: shop
spec:
  endpoints:
  - dnsName: '*.stores.example.com'
    recordType: A
    targets:
    - 198.51.100.1
