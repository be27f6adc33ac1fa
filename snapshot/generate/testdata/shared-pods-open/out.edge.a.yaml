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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/other
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-other-service-p7wavizzjmvj5hkx
  namespace: shop
spec:
  host: other.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/other
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-other-beaicmylnk3gv6rr
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: web
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/other
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-other-allow-fp4spdgigwkgujrc
  namespace: shop
spec:
  rules:
  - to:
    - operation:
        ports:
        - "81"
  selector:
    matchLabels:
      app: web
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-mxcji2xanxtqx7fc
  namespace: shop
spec:
  addresses:
  - 240.241.159.152
  endpoints:
  - address: web.shop.svc.cluster.local
    labels:
      security.istio.io/tlsMode: istio
  exportTo:
  - .
  hosts:
  - web.shop.mesh.internal
  location: MESH_INTERNAL
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-mxcji2xanxtqx7fc
  namespace: shop
spec:
  exportTo:
  - .
  host: web.shop.mesh.internal
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-service-vew6eb4vdbvgq3bh
  namespace: shop
spec:
  host: web.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-mxcji2xanxtqx7fc
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - web.shop.mesh.internal
  http:
  - match:
    - port: 80
    route:
    - destination:
        host: web.shop.svc.cluster.local
        port:
          number: 80
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-mxcji2xanxtqx7fc
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: web
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-front-allow-v75wxscmhdn7odd2
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/front
    to:
    - operation:
        ports:
        - "80"
  selector:
    matchLabels:
      app: web
