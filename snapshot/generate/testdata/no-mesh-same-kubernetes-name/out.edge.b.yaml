apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: group/shop/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: shop
spec: {}
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/other
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-other-463aew5ifqh6bp7m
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
    meshwright.io/intents: service/shop/prod/other
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-other-allow-jygips3gvbrf7h2y
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - nobody.invalid/ns/none/sa/none
  selector:
    matchLabels:
      app: other
