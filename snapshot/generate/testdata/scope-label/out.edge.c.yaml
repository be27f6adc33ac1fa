apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: /v2/projects/retail/composite-apps/store/v1/deployment-intent-groups/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: shop
spec: {}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/retail/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/web/inbound-intents/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-service-etl5ceg43c534kgd
  namespace: shop
spec:
  host: stock.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/retail/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/web/inbound-intents/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-exudkdkuliibqyd2
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: stock
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/retail/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/web/inbound-intents/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-allow-mzdfpdzo4nbm73ie
  namespace: shop
spec:
  selector:
    matchLabels:
      app: stock
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/retail/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/web/inbound-intents/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-peers-cquffkxkagottco6
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/stock
  selector:
    matchLabels:
      app: stock
