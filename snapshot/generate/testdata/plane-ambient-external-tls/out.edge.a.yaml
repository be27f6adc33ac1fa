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
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-vmvxtmgv5jkmjrow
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
    meshwright.io/intents: externalservice/shop/prod/maps
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-maps-ughdpuzzxdlb6kxi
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
