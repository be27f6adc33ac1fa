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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
    istio.io/use-waypoint: none
  name: mw-shop-prod-cart-wokhlfuo5ok3g3vu
  namespace: shop
spec:
  addresses:
  - 240.241.153.115
  hosts:
  - cart.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
    targetPort: 80
  resolution: STATIC
  workloadSelector:
    labels:
      app: cart
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-service-yu4avm2zndxcx7nd
  namespace: shop
spec:
  host: cart.shop.svc.cluster.local
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-wokhlfuo5ok3g3vu
  namespace: shop
spec:
  host: cart.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
