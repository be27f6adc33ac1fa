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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/plain
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-plain-service-p77unar4ih3i44qt
  namespace: shop
spec:
  host: plain.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: DISABLE
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/plain
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-plain-edxlwhbav7lklfvh
  namespace: shop
spec:
  mtls:
    mode: PERMISSIVE
  selector:
    matchLabels:
      app: plain
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/plain
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-plain-legacy-allow-odgj3f6zduoon6ec
  namespace: shop
spec:
  rules:
  - from:
    - source:
        ipBlocks:
        - 10.1.0.0/16
  selector:
    matchLabels:
      app: plain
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
    tls:
      mode: ISTIO_MUTUAL
      sni: web.shop.svc.cluster.local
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
  name: mw-shop-prod-web-allow-decwo5apmdfq3uld
  namespace: shop
spec:
  selector:
    matchLabels:
      app: web
