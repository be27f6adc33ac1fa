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
  - address: api.example.com
  exportTo:
  - .
  hosts:
  - mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
  ports:
  - name: grpc-8080
    number: 8080
    protocol: GRPC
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
  - address: istio-egressgateway.istio-egress.svc.cluster.local.
    ports:
      grpc-8080: 443
  exportTo:
  - .
  hosts:
  - api.example.com
  ports:
  - name: grpc-8080
    number: 8080
    protocol: GRPC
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
        number: 8080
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
      name: https
      number: 443
      protocol: HTTPS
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
  http:
  - rewrite:
      authority: api.example.com:8080
    route:
    - destination:
        host: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
        port:
          number: 8080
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
  http:
  - match:
    - port: 8080
      sourceLabels:
        app: cart
    rewrite:
      authority: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
    route:
    - destination:
        host: api.example.com
        port:
          number: 8080
        subset: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p
  - directResponse:
      status: 403
    match:
    - port: 8080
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
