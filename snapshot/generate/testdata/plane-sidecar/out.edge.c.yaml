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
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-service-gujvwezc3xdjwlp2
  namespace: shop
spec:
  host: spread.shop.svc.cluster.local
  subsets:
  - name: remote
    trafficPolicy:
      loadBalancer:
        localityLbSetting:
          enabled: false
        simple: LEAST_REQUEST
      tls:
        mode: ISTIO_MUTUAL
  trafficPolicy:
    loadBalancer:
      simple: RANDOM
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-wqwsnqynfyhzaztx
  namespace: istio-system
spec:
  selector:
    istio: eastwest
  servers:
  - hosts:
    - spread.shop.svc.cluster.local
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-wqwsnqynfyhzaztx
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-far-allow-sfnd33uks5fqvidj
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/far
    to:
    - operation:
        ports:
        - "8080"
  selector:
    matchLabels:
      app: spread
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/spread
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-spread-peers-j3rrnic5g3x6ziek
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
