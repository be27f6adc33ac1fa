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
kind: Sidecar
metadata:
  annotations:
    meshwright.io/intents: istioresource/shop/prod/limits
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: default
  namespace: web
spec:
  egress:
  - hosts:
    - ./*
---
apiVersion: gateway.networking.k8s.io/v1alpha2
kind: TLSRoute
metadata:
  annotations:
    meshwright.io/intents: istioresource/shop/prod/old-route
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: old-route
  namespace: shop
spec:
  hostnames:
  - tls.example.com
  parentRefs:
  - name: public
    namespace: ingress
  rules:
  - backendRefs:
    - name: web
      port: 8443
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  annotations:
    meshwright.io/intents: istioresource/shop/prod/route
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: route
  namespace: shop
spec:
  parentRefs:
  - name: public
    namespace: ingress
  rules:
  - backendRefs:
    - name: web
      port: 80
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: istioresource/shop/prod/split
    note: mine
  labels:
    app.kubernetes.io/managed-by: meshwright
    team: web
  name: split
  namespace: shop
spec:
  hosts:
  - reviews.example.com
  http:
  - route:
    - destination:
        host: v1.example.com
      weight: 75
    - destination:
        host: v2.example.com
      weight: 25
    timeout: 1.500s
