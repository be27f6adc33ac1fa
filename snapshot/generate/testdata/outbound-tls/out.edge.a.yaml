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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-a43fa6qdozpi5zle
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
