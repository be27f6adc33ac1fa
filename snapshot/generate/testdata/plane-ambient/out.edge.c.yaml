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
    meshwright.io/intents: service/shop/prod/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
    istio.io/use-waypoint: none
  name: mw-shop-prod-spread-kzgowgbmh3fhrjtw
  namespace: shop
spec:
  addresses:
  - 240.241.224.224
  hosts:
  - spread.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: tcp-80
    number: 80
    protocol: TCP
    targetPort: 8080
  resolution: STATIC
  subjectAltNames:
  - spiffe://cluster.local/ns/shop/sa/spread
  workloadSelector:
    labels:
      app: spread
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-kzgowgbmh3fhrjtw
  namespace: shop
spec:
  host: spread.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-kzgowgbmh3fhrjtw
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: spread
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-allow-opnk32qlyeq67iky
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/spread
  selector:
    matchLabels:
      app: spread
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-deny-bkwdjigeta5ck4rh
  namespace: shop
spec:
  action: DENY
  rules:
  - from:
    - source:
        principals:
        - nobody.invalid/ns/none/sa/none
  selector:
    matchLabels:
      app: spread
