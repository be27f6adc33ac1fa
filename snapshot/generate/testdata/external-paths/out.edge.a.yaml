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
  name: mw-shop-prod-api-redirect-in-mrj476cel5q4i4qp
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-redirect-in-mrj476cel5q4i4qp
  namespace: edge
spec:
  exportTo:
  - .
  gateways:
  - edge/mw-shop-prod-api-redirect-in-mrj476cel5q4i4qp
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
apiVersion: externaldns.k8s.io/v1alpha1
kind: DNSEndpoint
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-external-n4dbf6twmlxovz4n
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
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-service-t4xnqhwiejvudbk4
  namespace: shop
spec:
  host: pages.shop.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-external-in-hukfisxzkur5346c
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-service-t4xnqhwiejvudbk4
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-nn6jtoen4xandfrl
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-allow-wtg5q3lrswq2trss
  namespace: shop
spec:
  selector:
    matchLabels:
      app: pages
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-external-m4lgzdkjsu7pnfwx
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/pages
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pages-external-m4lgzdkjsu7pnfwx
  namespace: shop
spec:
  endpoints:
  - dnsName: www.example.com
    recordType: A
    setIdentifier: edge/a
    targets:
    - 198.51.100.1
