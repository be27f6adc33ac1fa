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
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-redirect-in-aumhtm4ennryjrau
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
    meshwright.io/intents: service/shop/prod/api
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
      number: 8443
      protocol: HTTPS
    tls:
      credentialName: star
      mode: SIMPLE
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-in-3jgpveam5k7kdikc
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
          regex: (/api)([/?].*)?
      uri:
        regex: .*%(2[fF]|5[cC]).*
      withoutHeaders:
        :path:
          regex: (/api/cart)([/?].*)?
  - match:
    - headers:
        :path:
          regex: (/api)([/?].*)?
      withoutHeaders:
        :path:
          regex: (/api/cart)([/?].*)?
    route:
    - destination:
        host: api.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-redirect-in-aumhtm4ennryjrau
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-api-redirect-in-aumhtm4ennryjrau
  hosts:
  - www.example.com
  http:
  - redirect:
      port: 8443
      scheme: https
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-o35ng3v4rmupqzxw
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
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-allow-qheylunpzver5hln
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: api
---
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-drj37ygwfmkaebcs
  namespace: shop
spec:
  endpoints:
  - dnsName: www.example.com
    recordType: A
    setIdentifier: edge/a
    targets:
    - 198.51.100.1
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-external-in-uoopefwxrux6buwm
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-star-external-in-lorwbykln2byw4im
  hosts:
  - www.example.com
  http:
  - headers:
      request:
        set:
          x-tier: beta
    match:
    - headers:
        x-beta:
          exact: "yes"
      withoutHeaders:
        :path:
          regex: (/api|/api/cart)([/?].*)?
    name: beta
    route:
    - destination:
        host: pages.shop.svc.cluster.local
        port:
          number: 8080
  - match:
    - withoutHeaders:
        :path:
          regex: (/api|/api/cart)([/?].*)?
    route:
    - destination:
        host: pages.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-service-vj2iwcz4gznqpvn3
  namespace: shop
spec:
  exportTo:
  - shop
  hosts:
  - pages.shop.svc.cluster.local
  http:
  - headers:
      request:
        set:
          x-tier: beta
    match:
    - headers:
        x-beta:
          exact: "yes"
      port: 8080
    name: beta
    route:
    - destination:
        host: pages.shop.svc.cluster.local
        port:
          number: 8080
  - match:
    - port: 8080
    route:
    - destination:
        host: pages.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-guanvisndwhbcrou
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: pages
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-allow-qw52kb5khrrthjj3
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: pages
---
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-external-wkxdlpdwc6ay5n6j
  namespace: shop
spec:
  endpoints:
  - dnsName: www.example.com
    recordType: A
    setIdentifier: edge/a
    targets:
    - 198.51.100.1
