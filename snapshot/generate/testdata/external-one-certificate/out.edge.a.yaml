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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-service-wzzhdf5fmhoqgms6
  namespace: shop
spec:
  host: api.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-in-z47fks6w2hhl7xmx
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-lfxmit6qlqy7atlc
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-allow-avkvr7yco2xml7ss
  namespace: shop
spec:
  selector:
    matchLabels:
      app: api
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-n4dbf6twmlxovz4n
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/blog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-blog-external-etbsunxpz4iupv7h
  namespace: edge
type: kubernetes.io/tls
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/blog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-blog-service-nqbh5y3vlsisor3k
  namespace: shop
spec:
  host: blog.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/blog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-blog-external-in-gepjopyejkctb5x6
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
      credentialName: mw-shop-prod-blog-external-etbsunxpz4iupv7h
      mode: SIMPLE
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/blog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-blog-external-in-gepjopyejkctb5x6
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-blog-external-in-gepjopyejkctb5x6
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/blog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-blog-drogp6jwsrsgs73x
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/blog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-blog-allow-2b6pspnphdjn6fwk
  namespace: shop
spec:
  selector:
    matchLabels:
      app: blog
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/blog
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-blog-external-etbsunxpz4iupv7h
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
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/news
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-news-service-a725elp3tp25h2qz
  namespace: shop
spec:
  host: news.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/news
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-news-external-in-fjstovhgdzjx7ieb
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-blog-external-in-gepjopyejkctb5x6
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/news
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-news-pd5my47pbmbzmio6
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/news
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-news-allow-lv5vlb55brxjjri4
  namespace: shop
spec:
  selector:
    matchLabels:
      app: news
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/news
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-news-external-g57yd4gh5dvjtkd4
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
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/paris
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-paris-service-h5evjosj66zqv6el
  namespace: shop
spec:
  host: paris.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/paris
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-paris-external-in-icnldypqhyyipbvb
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/paris
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-paris-np5raze76cu2ihx6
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/paris
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-paris-allow-om7f63ijvoh5qfav
  namespace: shop
spec:
  selector:
    matchLabels:
      app: paris
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/paris
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-paris-external-oyxlso7drurgjma7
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
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-service-vdtqexxsczj2dz74
  namespace: shop
spec:
  host: stores.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-external-in-ckdxkasal6dklhwe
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-54kk2lptfj7acxge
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-allow-reqdppus6k42ykuf
  namespace: shop
spec:
  selector:
    matchLabels:
      app: stores
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/stores
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-stores-external-4pzslfa2gz75t62c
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
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/www
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-www-service-ttq3qanqw5tdcqlq
  namespace: shop
spec:
  host: www.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/www
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-www-external-in-5cv3mxh6yflsqxqg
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/www
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-www-h67klxwvwvoyjzic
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/www
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-www-allow-mmep4pgidnyowqmd
  namespace: shop
spec:
  selector:
    matchLabels:
      app: www
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/www
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-www-external-4udopwzxloahwfog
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
