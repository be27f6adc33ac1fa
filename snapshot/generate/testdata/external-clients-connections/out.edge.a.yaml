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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/cache
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cache-service-tuz6alzqye3cyx3r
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/cache
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cache-2nhvnkticg6tlikc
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/cache
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cache-allow-ptmtfwkvor4bou4m
  namespace: shop
spec:
  selector:
    matchLabels:
      app: cache
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-service-gwydxiucooafx6cr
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-external-in-x54ug3iv7r3b7g76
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-external-in-x54ug3iv7r3b7g76
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-db-external-in-x54ug3iv7r3b7g76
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-25latrvdywdka6gb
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-external-in-x54ug3iv7r3b7g76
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-allow-b5y6roo2zs6x6w7c
  namespace: shop
spec:
  selector:
    matchLabels:
      app: db
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-external-yry25jnfuvytyv2q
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-service-qmxfojp4dleeo4sq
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-external-in-m2ikfrlxfhlnt5ir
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-external-in-m2ikfrlxfhlnt5ir
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-vault-external-in-m2ikfrlxfhlnt5ir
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-juysfsi6sylm7jao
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-external-in-m2ikfrlxfhlnt5ir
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-allow-daex2codni4ppg2i
  namespace: shop
spec:
  selector:
    matchLabels:
      app: vault
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/vault
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-vault-external-ucdlpisxpqd6tb4k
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
