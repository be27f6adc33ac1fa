---
apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: default
spec: {}
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main/traffic-group-intents/calls/inbound-intents/gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-alias-v567bf6mnyg53xvf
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
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main/traffic-group-intents/calls/inbound-intents/gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-doxxhri7wp3iottk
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
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main/traffic-group-intents/calls/inbound-intents/store
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-store-gateway-y7omla6leoj6ilin
  namespace: istio-system
spec:
  addresses:
  - 240.241.126.197
  endpoints:
  - address: store.default.svc.cluster.local
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - store.default.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: tcp-6379
    number: 6379
    protocol: TCP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main/traffic-group-intents/calls/inbound-intents/gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-alias-v567bf6mnyg53xvf
  namespace: default
spec:
  exportTo:
  - .
  host: gauge.default.svc.cluster.local
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 3550
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.3550_._.gauge.default.mesh.internal
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main/traffic-group-intents/calls/inbound-intents/gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-doxxhri7wp3iottk
  namespace: default
spec:
  exportTo:
  - .
  host: gauge.default.mesh.internal
  trafficPolicy:
    connectionPool:
      tcp:
        tcpKeepalive:
          interval: 10s
          probes: 3
          time: 30s
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main/traffic-group-intents/calls/inbound-intents/store
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-store-service-wiieor4ahfvglhny
  namespace: default
spec:
  host: store.default.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main/traffic-group-intents/calls/inbound-intents/store
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-store-gateway-y7omla6leoj6ilin
  namespace: istio-system
spec:
  exportTo:
  - .
  host: store.default.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main/traffic-group-intents/calls/inbound-intents/store
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-store-e5ehukvtluk53cro
  namespace: istio-system
spec:
  selector:
    istio: ingressgateway
  servers:
  - hosts:
    - store.default.mesh.internal
    port:
      name: tls
      number: 32001
      protocol: TLS
    tls:
      mode: AUTO_PASSTHROUGH
  - hosts:
    - store.default.mesh.internal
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
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main/traffic-group-intents/calls/inbound-intents/gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-alias-v567bf6mnyg53xvf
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
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main/traffic-group-intents/calls/inbound-intents/store
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-store-e5ehukvtluk53cro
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
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main/traffic-group-intents/calls/inbound-intents/store
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-store-gauge-allow-fxfvkqmtb6zomjjy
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
