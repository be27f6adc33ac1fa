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
  name: istio-system
spec: {}
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: istio-system
spec:
  addresses:
  - 240.241.248.126
  endpoints:
  - address: catalog.istio-system.svc.cluster.local.
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - catalog.istio-system.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: istio-system
spec:
  exportTo:
  - .
  host: catalog.istio-system.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/catalog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-catalog-l4nd4rgwvfhqmzge
  namespace: istio-system
spec:
  exportTo:
  - .
  hosts:
  - catalog.istio-system.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: catalog.istio-system.svc.cluster.local
        port:
          number: 80
