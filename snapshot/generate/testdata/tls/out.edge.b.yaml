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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-alias-cprts77g23ncf44g
  namespace: shop
spec:
  addresses:
  - 240.241.103.174
  exportTo:
  - .
  hosts:
  - vault.shop.svc.cluster.local
  location: MESH_INTERNAL
  ports:
  - name: unused
    number: 1
    protocol: TCP
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-juysfsi6sylm7jao
  namespace: shop
spec:
  addresses:
  - 240.241.103.174
  endpoints:
  - address: 192.0.2.10
    labels:
      security.istio.io/tlsMode: istio
    locality: eu/eu-1
    network: net-a
    ports:
      tls-8200: 15443
  exportTo:
  - .
  hosts:
  - vault.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: tls-8200
    number: 8200
    protocol: TLS
  resolution: STATIC
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-alias-cprts77g23ncf44g
  namespace: shop
spec:
  exportTo:
  - .
  host: vault.shop.svc.cluster.local
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 8200
      tls:
        mode: ISTIO_MUTUAL
        sni: outbound_.8200_._.vault.shop.mesh.internal
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-juysfsi6sylm7jao
  namespace: shop
spec:
  exportTo:
  - .
  host: vault.shop.mesh.internal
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-alias-cprts77g23ncf44g
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - vault.shop.svc.cluster.local
  tls:
  - match:
    - port: 8200
      sniHosts:
      - vault.shop.svc.cluster.local
    route:
    - destination:
        host: vault.shop.mesh.internal
        port:
          number: 8200
