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
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-jdke63olskz6ih3w
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - bank.example.com
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
    targetPort: 443
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/maps
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-maps-tcne6zqkw6pobcsb
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - maps.example.com
  ports:
  - name: tls-443
    number: 443
    protocol: TLS
  resolution: STATIC
