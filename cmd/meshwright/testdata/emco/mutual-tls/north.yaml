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
  name: tides
spec: {}
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main/traffic-group-intents/calls/inbound-intents/gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-gateway-3gqugobbsdp7we4b
  namespace: istio-system
spec:
  addresses:
  - 240.241.185.163
  endpoints:
  - address: gauge.tides.svc.cluster.local
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - gauge.tides.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-8080
    number: 8080
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main/traffic-group-intents/calls/inbound-intents/gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-gateway-3gqugobbsdp7we4b
  namespace: istio-system
spec:
  exportTo:
  - .
  host: gauge.tides.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main/traffic-group-intents/calls/inbound-intents/gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-service-rtiu2njsdc7ndtmp
  namespace: tides
spec:
  host: gauge.tides.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main/traffic-group-intents/calls/inbound-intents/gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-doxxhri7wp3iottk
  namespace: istio-system
spec:
  selector:
    istio: ingressgateway
  servers:
  - hosts:
    - gauge.tides.mesh.internal
    port:
      name: tls
      number: 32001
      protocol: TLS
    tls:
      mode: AUTO_PASSTHROUGH
  - hosts:
    - gauge.tides.mesh.internal
    port:
      name: tls-1
      number: 15443
      protocol: TLS
    tls:
      mode: AUTO_PASSTHROUGH
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main/traffic-group-intents/calls/inbound-intents/gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-doxxhri7wp3iottk
  namespace: tides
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
    meshwright.io/intents: /v2/projects/harbor/composite-apps/tides/v1/deployment-intent-groups/main/traffic-group-intents/calls/inbound-intents/gauge
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-harbor-main-gauge-board-allow-75ni6jaehzstefjo
  namespace: tides
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/tides/sa/*
    to:
    - operation:
        methods:
        - GET
        paths:
        - /levels/*
  selector:
    matchLabels:
      app: gauge
