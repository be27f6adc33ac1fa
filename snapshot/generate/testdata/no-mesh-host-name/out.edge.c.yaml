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
apiVersion: v1
kind: Service
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: db
  namespace: shop
spec:
  externalName: gw.a.example.com
  ports:
  - name: tcp-5432
    port: 5432
    protocol: TCP
    targetPort: 5432
  type: ExternalName
