apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
    meshwright.io/intents: group/shop/other
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: bank
spec: {}
---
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
    meshwright.io/intents: externalservice/shop/other/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-other-api-akxzzyunjb7et5a4
  namespace: bank
spec:
  endpoints:
  - address: istio-egressgateway.istio-egress.svc.cluster.local.
    ports:
      http-80: 443
  exportTo:
  - .
  hosts:
  - api.example.com
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/other/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-other-api-egress-gfrbgzmwhbbjpjnz
  namespace: istio-egress
spec:
  endpoints:
  - address: api.example.com
  exportTo:
  - .
  hosts:
  - mw-shop-other-api-egress-gfrbgzmwhbbjpjnz.egress.meshwright
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
    targetPort: 443
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/other/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-other-api-akxzzyunjb7et5a4
  namespace: bank
spec:
  exportTo:
  - .
  host: api.example.com
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 80
      tls:
        mode: ISTIO_MUTUAL
        sni: mw-shop-other-api-egress-gfrbgzmwhbbjpjnz.egress.meshwright
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/other/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-other-api-egress-gfrbgzmwhbbjpjnz
  namespace: istio-egress
spec:
  exportTo:
  - .
  host: mw-shop-other-api-egress-gfrbgzmwhbbjpjnz.egress.meshwright
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 80
      tls:
        credentialName: bank-client
        mode: MUTUAL
        sni: api.example.com
        subjectAltNames:
        - api.example.com
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/other/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-other-api-egress-gfrbgzmwhbbjpjnz
  namespace: istio-egress
spec:
  selector:
    istio: egressgateway
  servers:
  - hosts:
    - mw-shop-other-api-egress-gfrbgzmwhbbjpjnz.egress.meshwright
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
    meshwright.io/intents: externalservice/shop/other/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-other-api-akxzzyunjb7et5a4
  namespace: bank
spec:
  exportTo:
  - .
  hosts:
  - api.example.com
  http:
  - match:
    - port: 80
    rewrite:
      authority: mw-shop-other-api-egress-gfrbgzmwhbbjpjnz.egress.meshwright
    route:
    - destination:
        host: api.example.com
        port:
          number: 80
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/other/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-other-api-egress-gfrbgzmwhbbjpjnz
  namespace: istio-egress
spec:
  exportTo:
  - .
  gateways:
  - mw-shop-other-api-egress-gfrbgzmwhbbjpjnz
  hosts:
  - mw-shop-other-api-egress-gfrbgzmwhbbjpjnz.egress.meshwright
  http:
  - rewrite:
      authority: api.example.com
    route:
    - destination:
        host: mw-shop-other-api-egress-gfrbgzmwhbbjpjnz.egress.meshwright
        port:
          number: 80
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/other/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-other-api-egress-gfrbgzmwhbbjpjnz
  namespace: istio-egress
spec:
  action: DENY
  rules:
  - when:
    - key: connection.sni
      values:
      - mw-shop-other-api-egress-gfrbgzmwhbbjpjnz.egress.meshwright
  selector:
    matchLabels:
      istio: egressgateway
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-egress-k6k6a2yjwkulsmcr
  namespace: istio-egress
spec:
  endpoints:
  - address: api.example.com
  exportTo:
  - .
  hosts:
  - mw-shop-prod-api-egress-k6k6a2yjwkulsmcr.egress.meshwright
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-rxpwxjtoltxvzmnf
  namespace: shop
spec:
  endpoints:
  - address: istio-egressgateway.istio-egress.svc.cluster.local.
    ports:
      http-80: 443
      http-443: 443
  exportTo:
  - .
  hosts:
  - api.example.com
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  - name: http-443
    number: 443
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-rxpwxjtoltxvzmnf
  namespace: shop
spec:
  exportTo:
  - .
  host: api.example.com
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 80
      tls:
        mode: ISTIO_MUTUAL
        sni: mw-shop-prod-api-egress-k6k6a2yjwkulsmcr.egress.meshwright
    - port:
        number: 443
      tls:
        mode: ISTIO_MUTUAL
        sni: mw-shop-prod-api-tls-egress-g235ogyij4q2bf6p.egress.meshwright
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-egress-k6k6a2yjwkulsmcr
  namespace: istio-egress
spec:
  selector:
    istio: egressgateway
  servers:
  - hosts:
    - mw-shop-prod-api-egress-k6k6a2yjwkulsmcr.egress.meshwright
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
    meshwright.io/intents: externalservice/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-egress-k6k6a2yjwkulsmcr
  namespace: istio-egress
spec:
  exportTo:
  - .
  gateways:
  - mw-shop-prod-api-egress-k6k6a2yjwkulsmcr
  hosts:
  - mw-shop-prod-api-egress-k6k6a2yjwkulsmcr.egress.meshwright
  http:
  - rewrite:
      authority: api.example.com
    route:
    - destination:
        host: mw-shop-prod-api-egress-k6k6a2yjwkulsmcr.egress.meshwright
        port:
          number: 80
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-rxpwxjtoltxvzmnf
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - api.example.com
  http:
  - match:
    - port: 80
    rewrite:
      authority: mw-shop-prod-api-egress-k6k6a2yjwkulsmcr.egress.meshwright
    route:
    - destination:
        host: api.example.com
        port:
          number: 80
  - match:
    - port: 443
    rewrite:
      authority: mw-shop-prod-api-tls-egress-g235ogyij4q2bf6p.egress.meshwright
    route:
    - destination:
        host: api.example.com
        port:
          number: 443
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/api
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-egress-k6k6a2yjwkulsmcr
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
      - mw-shop-prod-api-egress-k6k6a2yjwkulsmcr.egress.meshwright
  selector:
    matchLabels:
      istio: egressgateway
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/api-tls
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-tls-egress-g235ogyij4q2bf6p
  namespace: istio-egress
spec:
  endpoints:
  - address: api.example.com
  exportTo:
  - .
  hosts:
  - mw-shop-prod-api-tls-egress-g235ogyij4q2bf6p.egress.meshwright
  ports:
  - name: http-443
    number: 443
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/api-tls
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-tls-egress-g235ogyij4q2bf6p
  namespace: istio-egress
spec:
  exportTo:
  - .
  host: mw-shop-prod-api-tls-egress-g235ogyij4q2bf6p.egress.meshwright
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 443
      tls:
        caCertificates: system
        mode: SIMPLE
        sni: api.example.com
        subjectAltNames:
        - api.example.com
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/api-tls
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-tls-egress-g235ogyij4q2bf6p
  namespace: istio-egress
spec:
  selector:
    istio: egressgateway
  servers:
  - hosts:
    - mw-shop-prod-api-tls-egress-g235ogyij4q2bf6p.egress.meshwright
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
    meshwright.io/intents: externalservice/shop/prod/api-tls
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-tls-egress-g235ogyij4q2bf6p
  namespace: istio-egress
spec:
  exportTo:
  - .
  gateways:
  - mw-shop-prod-api-tls-egress-g235ogyij4q2bf6p
  hosts:
  - mw-shop-prod-api-tls-egress-g235ogyij4q2bf6p.egress.meshwright
  http:
  - rewrite:
      authority: api.example.com
    route:
    - destination:
        host: mw-shop-prod-api-tls-egress-g235ogyij4q2bf6p.egress.meshwright
        port:
          number: 443
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/api-tls
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-api-tls-egress-g235ogyij4q2bf6p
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
      - mw-shop-prod-api-tls-egress-g235ogyij4q2bf6p.egress.meshwright
  selector:
    matchLabels:
      istio: egressgateway
