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
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-external-istio-ingressgateway-bd4tfkcpjimjx7f3
  namespace: istio-ingress
spec:
  selector:
    istio: ingressgateway
  servers:
  - hosts:
    - ./web.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-external-istio-ingressgateway-bd4tfkcpjimjx7f3
  namespace: istio-ingress
spec:
  exportTo:
  - .
  gateways:
  - istio-ingress/mw-shop-prod-web-external-istio-ingressgateway-bd4tfkcpjimjx7f3
  hosts:
  - web.example.com
  http:
  - route:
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
  name: mw-shop-prod-web-allow-decwo5apmdfq3uld
  namespace: shop
spec:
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
  name: mw-shop-prod-web-external-hbwf547aipruudoh
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/istio-ingress/sa/*
  selector:
    matchLabels:
      app: web
---
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-web-external-hbwf547aipruudoh
  namespace: shop
spec:
  endpoints:
  - dnsName: web.example.com
    providerSpecific:
    - name: aws/weight
      value: "100"
    recordType: A
    setIdentifier: edge/f
    targets:
    - 203.0.113.60
