---
apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: group/harbor/tides~v1~main
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: default
spec: {}
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/harbor/tides~v1~main/calls~store
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-store-alias-y7vxngwni62ljcre
  namespace: default
spec:
  addresses:
  - 240.241.126.197
  exportTo:
  - .
  hosts:
  - store.default.svc.cluster.local
  location: MESH_INTERNAL
  ports:
  - name: unused
    number: 1
    protocol: TCP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/harbor/tides~v1~main/calls~store
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-store-anjbmiiie44p6zxm
  namespace: default
spec:
  addresses:
  - 240.241.126.197
  endpoints:
  - address: 192.0.2.20
    labels:
      security.istio.io/tlsMode: istio
    ports:
      tcp-6379: 32001
  exportTo:
  - .
  hosts:
  - store.default.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: tcp-6379
    number: 6379
    protocol: TCP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/harbor/tides~v1~main/calls~store
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-store-anjbmiiie44p6zxm
  namespace: default
spec:
  exportTo:
  - .
  host: store.default.mesh.internal
  trafficPolicy:
    connectionPool:
      tcp:
        tcpKeepalive:
          interval: 5s
          probes: 3
          time: 15s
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
          tcpKeepalive:
            interval: 5s
            probes: 3
            time: 15s
      outlierDetection:
        consecutive5xxErrors: 0
        consecutiveGatewayErrors: 5
        consecutiveLocalOriginFailures: 2
        maxEjectionPercent: 100
        minHealthPercent: 1
        splitExternalLocalOriginErrors: true
      port:
        number: 6379
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.6379_.remote_.store.default.svc.cluster.local
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/harbor/tides~v1~main/calls~gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-gateway-hy77uca2ri4ymwyw
  namespace: istio-system
spec:
  exportTo:
  - .
  host: gauge.default.svc.cluster.local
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
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/harbor/tides~v1~main/calls~gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-nnzovbieqczgctqc
  namespace: istio-system
spec:
  selector:
    istio: ingressgateway
  servers:
  - hosts:
    - gauge.default.svc.cluster.local
    port:
      name: tls
      number: 32001
      protocol: TLS
    tls:
      mode: AUTO_PASSTHROUGH
  - hosts:
    - gauge.default.svc.cluster.local
    port:
      name: tls-1
      number: 15443
      protocol: TLS
    tls:
      mode: AUTO_PASSTHROUGH
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/harbor/tides~v1~main/calls~store
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-store-alias-y7vxngwni62ljcre
  namespace: default
spec:
  exportTo:
  - .
  hosts:
  - store.default.svc.cluster.local
  tcp:
  - match:
    - port: 6379
    route:
    - destination:
        host: store.default.mesh.internal
        port:
          number: 6379
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/harbor/tides~v1~main/calls~store
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-store-anjbmiiie44p6zxm
  namespace: default
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        service: store.default.mesh.internal
    patch:
      operation: MERGE
      value:
        upstream_bind_config:
          socket_options:
          - description: TCP_USER_TIMEOUT
            int_value: 30000
            level: 6
            name: 18
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/harbor/tides~v1~main/calls~gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-nnzovbieqczgctqc
  namespace: default
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: gauge
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/harbor/tides~v1~main/calls~gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-allow-wk7fa6sqmfucyqho
  namespace: default
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/default/sa/*
  - from:
    - source:
        principals:
        - cluster.local/ns/default/sa/*
  selector:
    matchLabels:
      app: gauge
