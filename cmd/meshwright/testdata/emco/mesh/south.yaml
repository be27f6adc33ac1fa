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
      tcp-30083: 32001
  exportTo:
  - .
  hosts:
  - gauge.default.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: tcp-30083
    number: 30083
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
        number: 30083
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.30083_.remote_.gauge.default.svc.cluster.local
    tls:
      mode: ISTIO_MUTUAL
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
    - port: 30083
    route:
    - destination:
        host: gauge.default.mesh.internal
        port:
          number: 30083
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
