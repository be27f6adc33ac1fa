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
  name: mw-star-external-in-lorwbykln2byw4im
  namespace: edge
spec:
  selector:
    istio: in
  servers:
  - hosts:
    - ./*.stores.example.com
    - ./api.example.com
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
apiVersion: v1
data:
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJORENCNTZBREFnRUNBaFIxU0tsY29VR09QdSs3MmYvVGUwRlJhaUxPZURBRkJnTXJaWEF3RHpFTk1Bc0cKQTFVRUF3d0VkR1Z6ZERBZ0Z3MHlOakV4TWpFeU1qQXhNak5hR0E4eU1USTJNVEF5T0RJeU1ERXlNMW93RHpFTgpNQXNHQTFVRUF3d0VkR1Z6ZERBcU1BVUdBeXRsY0FNaEFHNnJyTWZtbWJmeUZURGxPNzJTai80WmErK2xlQ1dmClRsYWdIcUpWaVdFMG8xTXdVVEFkQmdOVkhRNEVGZ1FVRUdNTmxxd1A3Nlo3UEgwa3czcDNWZmZFQVNNd0h3WUQKVlIwakJCZ3dGb0FVRUdNTmxxd1A3Nlo3UEgwa3czcDNWZmZFQVNNd0R3WURWUjBUQVFIL0JBVXdBd0VCL3pBRgpCZ01yWlhBRFFRRGFOUDBicW9OYjMrVHZ2Z1lONVNYclFSeTMrcXk4SHZkbnZqcXNRVmN1NStUOEwrT3FISTRUCkttM0oyTGZTUytlek5oQmVXbEVYQ3IwM2d5VDNmc1lJCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1DNENBUUF3QlFZREsyVndCQ0lFSVBiVEFtWHdNOStMdDZDYU0rZzFyRU91bktxOUZDb0czTlZhZDhIbEQwQ24KLS0tLS1FTkQgUFJJVkFURSBLRVktLS0tLQo=
kind: Secret
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/blog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-blog-external-zj3ga3wyvgvacjgu
  namespace: edge
type: kubernetes.io/tls
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/blog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-blog-external-in-lkotxczp4rkgqown
  namespace: edge
spec:
  selector:
    istio: in
  servers:
  - hosts:
    - ./blog.example.org
    - ./news.example.org
    port:
      name: https
      number: 443
      protocol: HTTPS
    tls:
      credentialName: mw-shop-prod-blog-external-zj3ga3wyvgvacjgu
      mode: SIMPLE
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/blog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-blog-external-in-lkotxczp4rkgqown
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-blog-external-in-lkotxczp4rkgqown
  hosts:
  - blog.example.org
  http:
  - route:
    - destination:
        host: blog.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/blog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-blog-42atlvdrr6i6dqlb
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: blog
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/blog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-blog-allow-rgz336fcztwcfz4v
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: blog
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/news
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-news-external-in-uehknor7rl2rfnc5
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-blog-external-in-lkotxczp4rkgqown
  hosts:
  - news.example.org
  http:
  - route:
    - destination:
        host: news.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/news
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-news-x44u7vtogbvvigvw
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: news
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/news
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-news-allow-lymy2dvztbuwkwd2
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: news
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/paris
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-paris-external-in-wpmpyk22zcukntjn
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-star-external-in-lorwbykln2byw4im
  hosts:
  - paris.stores.example.com
  http:
  - route:
    - destination:
        host: paris.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/paris
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-paris-yjlm43cuifm3rhwu
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: paris
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/paris
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-paris-allow-muc4lutt6ypgnvaj
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: paris
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-external-in-lou3qeuyxx6otr56
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-star-external-in-lorwbykln2byw4im
  hosts:
  - '*.stores.example.com'
  http:
  - route:
    - destination:
        host: stores.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-oh5xyh7d3vv7ufrt
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: stores
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-allow-hwcxteuhmspkttri
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: stores
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/www
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-www-external-in-35ibywtocfbsex54
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-star-external-in-lorwbykln2byw4im
  hosts:
  - www.example.com
  http:
  - route:
    - destination:
        host: www.shop.svc.cluster.local
        port:
          number: 8080
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/www
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-www-rlrtftyik6lfynf2
  namespace: shop
spec:
  mtls:
    mode: STRICT
  selector:
    matchLabels:
      app: www
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: service/shop/prod/www
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-www-allow-ti7rtcdcyktlotpp
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/edge/sa/*
  selector:
    matchLabels:
      app: www
