apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: /v2/projects/retail/composite-apps/store/v1/deployment-intent-groups/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: shop
spec: {}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/retail/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/web/inbound-intents/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-service-etl5ceg43c534kgd
  namespace: shop
spec:
  host: stock.shop.svc.cluster.local
  subsets:
  - name: remote
    trafficPolicy:
      tls:
        mode: ISTIO_MUTUAL
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/retail/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/web/inbound-intents/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-exudkdkuliibqyd2
  namespace: istio-system
spec:
  selector:
    istio: eastwestgateway
  servers:
  - hosts:
    - stock.shop.svc.cluster.local
    port:
      name: tls
      number: 15443
      protocol: TLS
    tls:
      mode: AUTO_PASSTHROUGH
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/retail/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/web/inbound-intents/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-exudkdkuliibqyd2
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: stock
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/retail/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/web/inbound-intents/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-peers-cquffkxkagottco6
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/stock
  selector:
    matchLabels:
      app: stock
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/retail/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/web/inbound-intents/stock
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-retail-prod-stock-till-allow-dj24u5fevdl4ah6o
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - b.example/ns/shop/sa/till
    to:
    - operation:
        ports:
        - "8080"
  selector:
    matchLabels:
      app: stock
