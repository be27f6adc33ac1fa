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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/mesh
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-mesh-alias-fkrfhfx3n3bme3al
  namespace: shop
spec:
  addresses:
  - 240.241.153.115
  exportTo:
  - .
  hosts:
  - cart.shop.svc.cluster.local
  location: MESH_INTERNAL
  ports:
  - name: http-8000
    number: 8000
    protocol: HTTP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/mesh
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-mesh-nnw7ny22b3polvcd
  namespace: shop
spec:
  addresses:
  - 240.241.153.115
  endpoints:
  - address: 192.0.2.10
    labels:
      security.istio.io/tlsMode: istio
    locality: eu/eu-1
    network: net-a
    ports:
      http-8000: 15443
  exportTo:
  - .
  hosts:
  - cart.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-8000
    number: 8000
    protocol: HTTP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/mesh
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-mesh-alias-fkrfhfx3n3bme3al
  namespace: shop
spec:
  exportTo:
  - .
  host: cart.shop.svc.cluster.local
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 8000
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.8000_._.cart.shop.mesh.internal
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/mesh
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-mesh-nnw7ny22b3polvcd
  namespace: shop
spec:
  exportTo:
  - .
  host: cart.shop.mesh.internal
  trafficPolicy:
    connectionPool:
      tcp:
        tcpKeepalive:
          interval: 10s
          probes: 3
          time: 30s
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/mesh
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-mesh-alias-fkrfhfx3n3bme3al
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - cart.shop.svc.cluster.local
  http:
  - match:
    - port: 8000
    route:
    - destination:
        host: cart.shop.mesh.internal
        port:
          number: 8000
