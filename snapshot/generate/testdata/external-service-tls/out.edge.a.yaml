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
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-da6hyijvy7xi3vwm
  namespace: shop
spec:
  addresses:
  - 240.241.222.195
  endpoints:
  - address: eu.example.com
  - address: us.example.com
  exportTo:
  - .
  hosts:
  - api.example.com
  ports:
  - name: tls-8443
    number: 8443
    protocol: TLS
  resolution: DNS
