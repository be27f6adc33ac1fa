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
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-redirect-in-6pyt2dyc6vumpgz7
  namespace: edge
spec:
  selector:
    istio: in
  servers:
  - hosts:
    - ./www.example.com
    port:
      name: http
      number: 80
      protocol: HTTP
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-star-external-in-lorwbykln2byw4im
  namespace: edge
spec:
  selector:
    istio: in
  servers:
  - hosts:
    - ./www.example.com
    port:
      name: https
      number: 443
      protocol: HTTPS
    tls:
      credentialName: star
      mode: SIMPLE
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-external-in-riuvcdwvdmttrmtz
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-star-external-in-lorwbykln2byw4im
  hosts:
  - www.example.com
  http:
  - directResponse:
      status: 400
    match:
    - headers:
        :path:
          regex: (/api/cart)([/?].*)?
      uri:
        regex: .*%(2[fF]|5[cC]).*
  - match:
    - headers:
        :path:
          regex: (/api/cart)([/?].*)?
    route:
    - destination:
        host: cart.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-redirect-in-6pyt2dyc6vumpgz7
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-cart-redirect-in-6pyt2dyc6vumpgz7
  hosts:
  - www.example.com
  http:
  - redirect:
      port: 443
      scheme: https
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-bblvyfnmzp2oximd
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: cart
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-allow-t7jdsitp2zalpvlp
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: cart
---
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/cart
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-cart-external-etjt4g2dwoickked
  namespace: shop
spec:
  endpoints:
  - dnsName: www.example.com
    recordType: A
    setIdentifier: edge/b
    targets:
    - 198.51.100.2
