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
    meshwright.io/intents: service/shop/prod/called-from-nowhere
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-called-from-nowhere-hlp77z57i6elxhug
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
    meshwright.io/intents: service/shop/prod/called-from-nowhere
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-called-from-nowhere-allow-gl7avguz25jjbhuq
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - nobody.invalid/ns/none/sa/none
  selector:
    matchLabels:
      app: web
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: istioresource/shop/prod/doubtful
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: doubtful
  namespace: shop
spec:
  hosts:
  - web.shop.svc.cluster.local
  http:
  - route:
    - destination:
        host: web.shop.svc.cluster.local
  - route:
    - destination:
        host: other.shop.svc.cluster.local
