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
  namespace: istio-egress
spec:
  endpoints:
  - address: 192.0.2.1
  exportTo:
  - .
  hosts:
  - mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
  ports:
  - name: tcp-5432
    number: 5432
    protocol: TCP
  resolution: STATIC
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
  addresses:
  - 192.0.2.1
  endpoints:
  - address: istio-egressgateway.istio-egress.svc.cluster.local.
    ports:
      tcp-5432: 443
  exportTo:
  - .
  hosts:
  - db.example.com
  ports:
  - name: tcp-5432
    number: 5432
    protocol: TCP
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
  host: db.example.com
  subsets:
  - name: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p
    trafficPolicy:
      tls:
        mode: ISTIO_MUTUAL
        sni: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 5432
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
  namespace: istio-egress
spec:
  selector:
    istio: egressgateway
  servers:
  - hosts:
    - mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
    port:
      name: tls
      number: 443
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
  namespace: istio-egress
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
          number: 5432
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
  - db.example.com
  tcp:
  - match:
    - port: 5432
      sourceLabels:
        app: cart
    route:
    - destination:
        host: db.example.com
        port:
          number: 5432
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
  namespace: istio-egress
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
      istio: egressgateway
