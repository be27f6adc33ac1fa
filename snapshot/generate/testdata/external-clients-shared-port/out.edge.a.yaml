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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-service-wzzhdf5fmhoqgms6
  namespace: shop
spec:
  host: api.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
      sni: api.shop.svc.cluster.local
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-in-z47fks6w2hhl7xmx
  namespace: edge
spec:
  selector:
    istio: in
  servers:
  - hosts:
    - ./api.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-in-z47fks6w2hhl7xmx
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-api-external-in-z47fks6w2hhl7xmx
  hosts:
  - api.example.com
  http:
  - route:
    - destination:
        host: api.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-lfxmit6qlqy7atlc
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: api
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-office-allow-zb4iqvxdacmjydsg
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
    when:
    - key: remote.ip
      values:
      - 203.0.113.0/24
  selector:
    matchLabels:
      app: api
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api-public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-public-external-in-q4jmmohklvu4vz4q
  namespace: edge
spec:
  selector:
    istio: in
  servers:
  - hosts:
    - ./public.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api-public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-public-external-in-q4jmmohklvu4vz4q
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-api-public-external-in-q4jmmohklvu4vz4q
  hosts:
  - public.example.com
  http:
  - route:
    - destination:
        host: api.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api-public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-public-bcapukgxxhfvlhzx
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: api
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api-public
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-public-allow-hgnw2f4qioujv2gb
  namespace: shop
spec:
  selector:
    matchLabels:
      app: api
