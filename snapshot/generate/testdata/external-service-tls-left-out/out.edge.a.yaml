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
    meshwright.io/intents: externalservice/shop/prod/job
  labels:
    app.kubernetes.io/managed-by: meshwright
    networking.istio.io/enable-autoallocate-ip: "false"
  name: mw-shop-prod-job-q5gibahqq3e7xmkm
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - rates.example.com
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: DNS
