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
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cache
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cache-service-g7ex5dxwcw27mznb
  namespace: shop
spec:
  host: cache.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
      sni: cache.shop.svc.cluster.local
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cache
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cache-vnsjvzpewb6t3q64
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: cache
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cache
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cache-allow-gazz43dbfayria65
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - nobody.invalid/ns/none/sa/none
  selector:
    matchLabels:
      app: cache
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-service-bfgpimlgzrv2djqy
  namespace: shop
spec:
  host: db.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
      sni: db.shop.svc.cluster.local
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-external-in-xyobalbm6yftofah
  namespace: edge
spec:
  selector:
    istio: in
  servers:
  - hosts:
    - ./db.example.com
    port:
      name: tcp-5432
      number: 5432
      protocol: TCP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-external-in-xyobalbm6yftofah
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-db-external-in-xyobalbm6yftofah
  hosts:
  - db.example.com
  tcp:
  - match:
    - port: 5432
    route:
    - destination:
        host: db.shop.svc.cluster.local
        port:
          number: 5432
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-ouc57a7hvdn36f2e
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: db
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-external-in-xyobalbm6yftofah
  namespace: edge
spec:
  action: DENY
  rules:
  - from:
    - source:
        notRemoteIpBlocks:
        - 203.0.113.0/24
        - 203.0.113.128/25
    - source:
        remoteIpBlocks:
        - 203.0.113.128/25
    when:
    - key: destination.port
      values:
      - "15432"
  selector:
    matchLabels:
      istio: in
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-allow-45gvbvqpjwdxry75
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: db
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-service-khws6hv4ko3yklap
  namespace: shop
spec:
  host: vault.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
      sni: vault.shop.svc.cluster.local
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-external-in-6bc7ufr3tth4tjbf
  namespace: edge
spec:
  selector:
    istio: in
  servers:
  - hosts:
    - ./vault.example.com
    port:
      name: https
      number: 443
      protocol: TLS
    tls:
      mode: PASSTHROUGH
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-external-in-6bc7ufr3tth4tjbf
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-vault-external-in-6bc7ufr3tth4tjbf
  hosts:
  - vault.example.com
  tls:
  - match:
    - port: 443
      sniHosts:
      - vault.example.com
    route:
    - destination:
        host: vault.shop.svc.cluster.local
        port:
          number: 8443
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-mq3ju2qd7je6g2of
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: vault
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-external-in-6bc7ufr3tth4tjbf
  namespace: edge
spec:
  action: DENY
  rules:
  - from:
    - source:
        notRemoteIpBlocks:
        - 203.0.113.0/24
    when:
    - key: connection.sni
      values:
      - vault.example.com
  selector:
    matchLabels:
      istio: in
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-allow-2u4a7b4uxhlxazv2
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: vault
