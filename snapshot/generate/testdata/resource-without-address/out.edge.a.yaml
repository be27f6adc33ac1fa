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
    meshwright.io/intents: istioresource/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: db
  namespace: shop
spec:
  hosts:
  - db.example.com
  ports:
  - name: tcp
    number: 5432
    protocol: TCP
  resolution: DNS
