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
  name: mw-shop-prod-cart-wokhlfuo5ok3g3vu
  namespace: istio-system
spec:
  addresses:
  - 240.241.0.1
  exportTo:
  - "~"
  hosts:
  - cart.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/cart,/v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/cart/clients/web
  labels:
    app.kubernetes.io/managed-by: meshwright
    istio.io/use-waypoint: none
  name: mw-shop-prod-cart-ztunnel-v6g5amjedz76w2pt
  namespace: shop
spec:
  addresses:
  - 240.241.0.1
  endpoints:
  - address: 240.0.0.1
    network: edge.a
    weight: 1
  exportTo:
  - "~"
  hosts:
  - cart.shop.svc.cluster.local
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: STATIC
  subjectAltNames:
  - spiffe://cluster.local/ns/shop/sa/mw-shop-prod-waypoint-qnbkx2holav26gww
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  annotations:
    gateway.istio.io/service-account: gateway
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
    topology.istio.io/network: edge.a
  name: mw-shop-prod-cart-edge-a-ccbelmsna43523e3
  namespace: istio-system
spec:
  addresses:
  - type: IPAddress
    value: 192.0.2.1
  gatewayClassName: istio-remote
  listeners:
  - name: mesh
    port: 15008
    protocol: HBONE
