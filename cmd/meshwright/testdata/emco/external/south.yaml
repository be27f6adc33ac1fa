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
  name: tides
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
  namespace: tides
spec:
  addresses:
  - 240.241.185.163
  exportTo:
  - .
  hosts:
  - gauge.tides.svc.cluster.local
  location: MESH_INTERNAL
  ports:
  - name: http-8000
    number: 8000
    protocol: HTTP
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
  namespace: tides
spec:
  addresses:
  - 240.241.185.163
  endpoints:
  - address: 192.0.2.10
    labels:
      security.istio.io/tlsMode: istio
    ports:
      http-8000: 32001
  exportTo:
  - .
  hosts:
  - gauge.tides.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-8000
    number: 8000
    protocol: HTTP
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
  namespace: tides
spec:
  exportTo:
  - .
  host: gauge.tides.mesh.internal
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
          maxConnectionDuration: 30s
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
        number: 8000
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.8000_.remote_.gauge.tides.svc.cluster.local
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
  namespace: tides
spec:
  exportTo:
  - .
  hosts:
  - gauge.tides.svc.cluster.local
  http:
  - match:
    - port: 8000
    route:
    - destination:
        host: gauge.tides.mesh.internal
        port:
          number: 8000
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: service/harbor/tides~v1~main/calls~gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-nnzovbieqczgctqc
  namespace: tides
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      cluster:
        service: gauge.tides.mesh.internal
    patch:
      operation: MERGE
      value:
        upstream_bind_config:
          socket_options:
          - description: TCP_USER_TIMEOUT
            int_value: 30000
            level: 6
            name: 18
