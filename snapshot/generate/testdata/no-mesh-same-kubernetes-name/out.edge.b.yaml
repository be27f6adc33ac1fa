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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/other
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-other-service-p7wavizzjmvj5hkx
  namespace: shop
spec:
  host: db.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/other
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-other-beaicmylnk3gv6rr
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: other
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/other
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-other-allow-fp4spdgigwkgujrc
  namespace: shop
spec:
  selector:
    matchLabels:
      app: other
