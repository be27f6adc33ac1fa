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
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p
  namespace: istio-system
spec:
  endpoints:
  - address: api.example.com
  exportTo:
  - .
  hosts:
  - mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
  ports:
  - name: tls-443
    number: 443
    protocol: TLS
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-da6hyijvy7xi3vwm
  namespace: shop
spec:
  endpoints:
  - address: egress.istio-system.svc.k8s.local.
    ports:
      tls-443: 8443
  exportTo:
  - .
  hosts:
  - api.example.com
  ports:
  - name: tls-443
    number: 443
    protocol: TLS
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-da6hyijvy7xi3vwm
  namespace: shop
spec:
  exportTo:
  - .
  host: api.example.com
  subsets:
  - name: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p
    trafficPolicy:
      tls:
        mode: ISTIO_MUTUAL
        sni: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 443
      tls:
        mode: ISTIO_MUTUAL
        sni: refused.egress.meshwright
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p
  namespace: istio-system
spec:
  selector:
    app: egress
  servers:
  - hosts:
    - mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
    port:
      name: tls
      number: 8443
      protocol: TLS
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p
  namespace: istio-system
spec:
  exportTo:
  - .
  gateways:
  - mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p
  hosts:
  - mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
  tcp:
  - route:
    - destination:
        host: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
        port:
          number: 443
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-da6hyijvy7xi3vwm
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - api.example.com
  tls:
  - match:
    - port: 443
      sniHosts:
      - api.example.com
      sourceLabels:
        app: cart
    route:
    - destination:
        host: api.example.com
        port:
          number: 443
        subset: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p
  namespace: istio-system
spec:
  action: DENY
  rules:
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/shop/sa/*
    when:
    - key: connection.sni
      values:
      - mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
  selector:
    matchLabels:
      app: egress
