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
    meshwright.io/intents: service/harbor/tides~v1~main/calls~gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-alias-fk256k4pmhwoawsa
  namespace: default
spec:
  addresses:
  - 240.241.84.178
  exportTo:
  - .
  hosts:
  - gauge.default.svc.cluster.local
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
    meshwright.io/intents: service/harbor/tides~v1~main/calls~gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-nnzovbieqczgctqc
  namespace: default
spec:
  addresses:
  - 240.241.84.178
  endpoints:
  - address: 192.0.2.10
    labels:
      security.istio.io/tlsMode: istio
    ports:
      tcp-3550: 32001
  exportTo:
  - .
  hosts:
  - gauge.default.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: tcp-3550
    number: 3550
    protocol: TCP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/harbor/tides~v1~main/calls~gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-nnzovbieqczgctqc
  namespace: default
spec:
  exportTo:
  - .
  host: gauge.default.mesh.internal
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
        number: 3550
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.3550_.remote_.gauge.default.svc.cluster.local
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/harbor/tides~v1~main/calls~store
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-store-gateway-amzz2h4bay3m67f6
  namespace: istio-system
spec:
  exportTo:
  - .
  host: store.default.svc.cluster.local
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
    meshwright.io/intents: service/harbor/tides~v1~main/calls~store
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-store-anjbmiiie44p6zxm
  namespace: istio-system
spec:
  selector:
    istio: ingressgateway
  servers:
  - hosts:
    - store.default.svc.cluster.local
    port:
      name: tls
      number: 32001
      protocol: TLS
    tls:
      mode: AUTO_PASSTHROUGH
  - hosts:
    - store.default.svc.cluster.local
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
    meshwright.io/intents: service/harbor/tides~v1~main/calls~gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-alias-fk256k4pmhwoawsa
  namespace: default
spec:
  exportTo:
  - .
  hosts:
  - gauge.default.svc.cluster.local
  tcp:
  - match:
    - port: 3550
    route:
    - destination:
        host: gauge.default.mesh.internal
        port:
          number: 3550
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/harbor/tides~v1~main/calls~gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-nnzovbieqczgctqc
  namespace: default
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        service: gauge.default.mesh.internal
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
    meshwright.io/intents: service/harbor/tides~v1~main/calls~store
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-store-anjbmiiie44p6zxm
  namespace: default
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: store
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/harbor/tides~v1~main/calls~store
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-store-allow-oy6c7vfvztneraua
  namespace: default
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/default/sa/*
  selector:
    matchLabels:
      app: store
