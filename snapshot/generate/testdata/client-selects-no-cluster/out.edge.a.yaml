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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-service-pq5pyyhs65v7rwem
  namespace: shop
spec:
  host: reviews.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-vvasrh6vufzwmr5t
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: reviews
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/reviews
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-reviews-allow-phxoyundd44qql5a
  namespace: shop
spec:
  selector:
    matchLabels:
      app: reviews
