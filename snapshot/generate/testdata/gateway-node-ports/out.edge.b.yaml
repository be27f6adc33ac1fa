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
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-failover-5zdnv6uukefjilcg
  namespace: istio-system
spec:
  addresses:
  - 192.0.0.8
  endpoints:
  - address: 192.0.2.10
    labels:
      security.istio.io/tlsMode: istio
    ports:
      http-80: 32001
      tls: 32001
  exportTo:
  - .
  hosts:
  - web.shop.ingress.meshwright
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  - name: tls
    number: 8443
    protocol: TLS
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-mxcji2xanxtqx7fc
  namespace: shop
spec:
  addresses:
  - 240.241.159.152
  endpoints:
  - address: 192.0.2.10
    labels:
      security.istio.io/tlsMode: istio
    ports:
      http-80: 32001
      tls: 32001
  exportTo:
  - .
  hosts:
  - web.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  - name: tls
    number: 8443
    protocol: TLS
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-failover-5zdnv6uukefjilcg
  namespace: istio-system
spec:
  exportTo:
  - .
  host: web.shop.ingress.meshwright
  subsets:
  - name: remote
  trafficPolicy:
    connectionPool:
      tcp:
        connectTimeout: 2s
        tcpKeepalive:
          interval: 5s
          probes: 3
          time: 15s
    loadBalancer:
      localityLbSetting:
        enabled: true
    outlierDetection:
      consecutive5xxErrors: 0
      consecutiveGatewayErrors: 5
      consecutiveLocalOriginFailures: 2
      maxEjectionPercent: 100
      minHealthPercent: 1
      splitExternalLocalOriginErrors: true
    portLevelSettings:
    - connectionPool:
        tcp:
          connectTimeout: 2s
          maxConnectionDuration: 30s
          tcpKeepalive:
            interval: 5s
            probes: 3
            time: 15s
      loadBalancer:
        localityLbSetting:
          enabled: true
      outlierDetection:
        consecutive5xxErrors: 0
        consecutiveGatewayErrors: 5
        consecutiveLocalOriginFailures: 2
        maxEjectionPercent: 100
        minHealthPercent: 1
        splitExternalLocalOriginErrors: true
      port:
        number: 80
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.80_.remote_.web.shop.svc.cluster.local
    - connectionPool:
        tcp:
          connectTimeout: 2s
          tcpKeepalive:
            interval: 5s
            probes: 3
            time: 15s
      loadBalancer:
        localityLbSetting:
          enabled: true
      outlierDetection:
        consecutive5xxErrors: 0
        consecutiveGatewayErrors: 5
        consecutiveLocalOriginFailures: 2
        maxEjectionPercent: 100
        minHealthPercent: 1
        splitExternalLocalOriginErrors: true
      port:
        number: 8443
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.8443_.remote_.web.shop.svc.cluster.local
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-mxcji2xanxtqx7fc
  namespace: shop
spec:
  exportTo:
  - .
  host: web.shop.mesh.internal
  subsets:
  - name: remote
  trafficPolicy:
    connectionPool:
      tcp:
        connectTimeout: 2s
        tcpKeepalive:
          interval: 5s
          probes: 3
          time: 15s
    loadBalancer:
      localityLbSetting:
        enabled: true
    outlierDetection:
      consecutive5xxErrors: 0
      consecutiveGatewayErrors: 5
      consecutiveLocalOriginFailures: 2
      maxEjectionPercent: 100
      minHealthPercent: 1
      splitExternalLocalOriginErrors: true
    portLevelSettings:
    - connectionPool:
        tcp:
          connectTimeout: 2s
          maxConnectionDuration: 30s
          tcpKeepalive:
            interval: 5s
            probes: 3
            time: 15s
      loadBalancer:
        localityLbSetting:
          enabled: true
      outlierDetection:
        consecutive5xxErrors: 0
        consecutiveGatewayErrors: 5
        consecutiveLocalOriginFailures: 2
        maxEjectionPercent: 100
        minHealthPercent: 1
        splitExternalLocalOriginErrors: true
      port:
        number: 80
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.80_.remote_.web.shop.svc.cluster.local
    - connectionPool:
        tcp:
          connectTimeout: 2s
          tcpKeepalive:
            interval: 5s
            probes: 3
            time: 15s
      loadBalancer:
        localityLbSetting:
          enabled: true
      outlierDetection:
        consecutive5xxErrors: 0
        consecutiveGatewayErrors: 5
        consecutiveLocalOriginFailures: 2
        maxEjectionPercent: 100
        minHealthPercent: 1
        splitExternalLocalOriginErrors: true
      port:
        number: 8443
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.8443_.remote_.web.shop.svc.cluster.local
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-service-vew6eb4vdbvgq3bh
  namespace: shop
spec:
  host: web.shop.svc.cluster.local
  trafficPolicy:
    connectionPool:
      tcp:
        connectTimeout: 2s
    loadBalancer:
      localityLbSetting:
        enabled: false
    outlierDetection:
      consecutive5xxErrors: 0
      consecutiveGatewayErrors: 5
      consecutiveLocalOriginFailures: 2
      maxEjectionPercent: 100
      minHealthPercent: 1
      splitExternalLocalOriginErrors: true
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-external-istio-ingressgateway-bd4tfkcpjimjx7f3
  namespace: istio-system
spec:
  selector:
    istio: ingressgateway
  servers:
  - hosts:
    - ./web.example.com
    port:
      name: http
      number: 30080
      protocol: HTTP
  - hosts:
    - ./web.example.com
    port:
      name: http-1
      number: 80
      protocol: HTTP
  - hosts:
    - ./web.example.com
    port:
      name: https
      number: 32443
      protocol: TLS
    tls:
      mode: PASSTHROUGH
  - hosts:
    - ./web.example.com
    port:
      name: https-1
      number: 443
      protocol: TLS
    tls:
      mode: PASSTHROUGH
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-external-istio-ingressgateway-bd4tfkcpjimjx7f3
  namespace: istio-system
spec:
  exportTo:
  - .
  gateways:
  - istio-system/mw-shop-prod-web-external-istio-ingressgateway-bd4tfkcpjimjx7f3
  hosts:
  - web.example.com
  http:
  - route:
    - destination:
        host: web.shop.ingress.meshwright
        port:
          number: 80
  tls:
  - match:
    - port: 32443
      sniHosts:
      - web.example.com
    - port: 443
      sniHosts:
      - web.example.com
    route:
    - destination:
        host: web.shop.ingress.meshwright
        port:
          number: 8443
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-service-vew6eb4vdbvgq3bh
  namespace: shop
spec:
  hosts:
  - web.shop.svc.cluster.local
  http:
  - match:
    - port: 80
      sourceNamespace: shop
    route:
    - destination:
        host: web.shop.mesh.internal
        port:
          number: 80
  - match:
    - port: 80
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-failover-5zdnv6uukefjilcg
  namespace: istio-system
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        service: web.shop.ingress.meshwright
      context: GATEWAY
    patch:
      operation: MERGE
      value:
        upstream_bind_config:
          socket_options:
          - description: TCP_USER_TIMEOUT
            int_value: 30000
            level: 6
            name: 18
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||web.shop.ingress.meshwright
        service: web.shop.ingress.meshwright
      context: GATEWAY
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||web.shop.svc.cluster.local
            - outbound|80|remote|web.shop.ingress.meshwright
        lb_policy: CLUSTER_PROVIDED
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|8443||web.shop.ingress.meshwright
        service: web.shop.ingress.meshwright
      context: GATEWAY
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|8443||web.shop.svc.cluster.local
            - outbound|8443|remote|web.shop.ingress.meshwright
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-mxcji2xanxtqx7fc
  namespace: shop
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        service: web.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        upstream_bind_config:
          socket_options:
          - description: TCP_USER_TIMEOUT
            int_value: 30000
            level: 6
            name: 18
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|80||web.shop.mesh.internal
        service: web.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|80||web.shop.svc.cluster.local
            - outbound|80|remote|web.shop.mesh.internal
        lb_policy: CLUSTER_PROVIDED
  - applyTo: CLUSTER
    match:
      cluster:
        name: outbound|8443||web.shop.mesh.internal
        service: web.shop.mesh.internal
      context: SIDECAR_OUTBOUND
    patch:
      operation: MERGE
      value:
        cluster_type:
          name: envoy.clusters.aggregate
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig
            clusters:
            - outbound|8443||web.shop.svc.cluster.local
            - outbound|8443|remote|web.shop.mesh.internal
        lb_policy: CLUSTER_PROVIDED
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-mxcji2xanxtqx7fc
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: web
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-external-hbwf547aipruudoh
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/istio-system/sa/*
  selector:
    matchLabels:
      app: web
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-web-allow-neynp7nvwgc3lpjb
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/*
  selector:
    matchLabels:
      app: web
