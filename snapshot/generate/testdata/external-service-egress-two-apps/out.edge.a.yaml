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
    meshwright.io/intents: externalservice/shop/prod/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-egress-exdahkslmgqsa7jj
  namespace: istio-system
spec:
  endpoints:
  - address: bank.example.com
  exportTo:
  - .
  hosts:
  - mw-shop-prod-bank-pay-egress-exdahkslmgqsa7jj.egress.meshwright
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
    targetPort: 443
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-vmvxtmgv5jkmjrow
  namespace: shop
spec:
  endpoints:
  - address: istio-egressgateway.istio-system.svc.cluster.local.
    ports:
      http-80: 443
  exportTo:
  - .
  hosts:
  - bank.example.com
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-egress-exdahkslmgqsa7jj
  namespace: istio-system
spec:
  exportTo:
  - .
  host: mw-shop-prod-bank-pay-egress-exdahkslmgqsa7jj.egress.meshwright
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 80
      tls:
        credentialName: pay
        mode: MUTUAL
        sni: bank.example.com
        subjectAltNames:
        - bank.example.com
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-vmvxtmgv5jkmjrow
  namespace: shop
spec:
  exportTo:
  - .
  host: bank.example.com
  subsets:
  - name: mw-shop-prod-bank-pay-egress-exdahkslmgqsa7jj
    trafficPolicy:
      tls:
        mode: ISTIO_MUTUAL
        sni: mw-shop-prod-bank-pay-egress-exdahkslmgqsa7jj.egress.meshwright
  - name: mw-shop-prod-bank-web-egress-b6ogul2sv6s66q3o
    trafficPolicy:
      tls:
        mode: ISTIO_MUTUAL
        sni: mw-shop-prod-bank-web-egress-b6ogul2sv6s66q3o.egress.meshwright
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 80
      tls:
        mode: ISTIO_MUTUAL
        sni: refused.egress.meshwright
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-egress-exdahkslmgqsa7jj
  namespace: istio-system
spec:
  selector:
    istio: egressgateway
  servers:
  - hosts:
    - mw-shop-prod-bank-pay-egress-exdahkslmgqsa7jj.egress.meshwright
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
    meshwright.io/intents: externalservice/shop/prod/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-egress-exdahkslmgqsa7jj
  namespace: istio-system
spec:
  exportTo:
  - .
  gateways:
  - mw-shop-prod-bank-pay-egress-exdahkslmgqsa7jj
  hosts:
  - mw-shop-prod-bank-pay-egress-exdahkslmgqsa7jj.egress.meshwright
  http:
  - rewrite:
      authority: bank.example.com
    route:
    - destination:
        host: mw-shop-prod-bank-pay-egress-exdahkslmgqsa7jj.egress.meshwright
        port:
          number: 80
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-vmvxtmgv5jkmjrow
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - bank.example.com
  http:
  - match:
    - port: 80
      sourceLabels:
        app: pay
    rewrite:
      authority: mw-shop-prod-bank-pay-egress-exdahkslmgqsa7jj.egress.meshwright
    route:
    - destination:
        host: bank.example.com
        port:
          number: 80
        subset: mw-shop-prod-bank-pay-egress-exdahkslmgqsa7jj
  - match:
    - port: 80
      sourceLabels:
        app: web
    rewrite:
      authority: mw-shop-prod-bank-web-egress-b6ogul2sv6s66q3o.egress.meshwright
    route:
    - destination:
        host: bank.example.com
        port:
          number: 80
        subset: mw-shop-prod-bank-web-egress-b6ogul2sv6s66q3o
  - directResponse:
      status: 403
    match:
    - port: 80
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-egress-exdahkslmgqsa7jj
  namespace: istio-system
spec:
  action: DENY
  rules:
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/shop/sa/pay
    when:
    - key: connection.sni
      values:
      - mw-shop-prod-bank-pay-egress-exdahkslmgqsa7jj.egress.meshwright
  selector:
    matchLabels:
      istio: egressgateway
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/bank-web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-web-egress-b6ogul2sv6s66q3o
  namespace: istio-system
spec:
  endpoints:
  - address: bank.example.com
  exportTo:
  - .
  hosts:
  - mw-shop-prod-bank-web-egress-b6ogul2sv6s66q3o.egress.meshwright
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
    meshwright.io/intents: externalservice/shop/prod/bank-web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-web-egress-b6ogul2sv6s66q3o
  namespace: istio-system
spec:
  exportTo:
  - .
  host: mw-shop-prod-bank-web-egress-b6ogul2sv6s66q3o.egress.meshwright
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 80
      tls:
        credentialName: web
        mode: MUTUAL
        sni: bank.example.com
        subjectAltNames:
        - bank.example.com
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/bank-web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-web-egress-b6ogul2sv6s66q3o
  namespace: istio-system
spec:
  selector:
    istio: egressgateway
  servers:
  - hosts:
    - mw-shop-prod-bank-web-egress-b6ogul2sv6s66q3o.egress.meshwright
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
    meshwright.io/intents: externalservice/shop/prod/bank-web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-web-egress-b6ogul2sv6s66q3o
  namespace: istio-system
spec:
  exportTo:
  - .
  gateways:
  - mw-shop-prod-bank-web-egress-b6ogul2sv6s66q3o
  hosts:
  - mw-shop-prod-bank-web-egress-b6ogul2sv6s66q3o.egress.meshwright
  http:
  - rewrite:
      authority: bank.example.com
    route:
    - destination:
        host: mw-shop-prod-bank-web-egress-b6ogul2sv6s66q3o.egress.meshwright
        port:
          number: 80
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/bank-web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-web-egress-b6ogul2sv6s66q3o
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
      - mw-shop-prod-bank-web-egress-b6ogul2sv6s66q3o.egress.meshwright
  selector:
    matchLabels:
      istio: egressgateway
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-egress-r27wmh2cn2psqrcc
  namespace: istio-system
spec:
  endpoints:
  - address: db.example.com
  exportTo:
  - .
  hosts:
  - mw-shop-prod-db-egress-r27wmh2cn2psqrcc.egress.meshwright
  ports:
  - name: tcp-5432
    number: 5432
    protocol: TCP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-exv3lkm5elbrw3o6
  namespace: shop
spec:
  addresses:
  - 240.241.220.61
  endpoints:
  - address: istio-egressgateway.istio-system.svc.cluster.local.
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
    meshwright.io/intents: externalservice/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-exv3lkm5elbrw3o6
  namespace: shop
spec:
  exportTo:
  - .
  host: db.example.com
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 5432
      tls:
        mode: ISTIO_MUTUAL
        sni: mw-shop-prod-db-egress-r27wmh2cn2psqrcc.egress.meshwright
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-egress-r27wmh2cn2psqrcc
  namespace: istio-system
spec:
  selector:
    istio: egressgateway
  servers:
  - hosts:
    - mw-shop-prod-db-egress-r27wmh2cn2psqrcc.egress.meshwright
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
    meshwright.io/intents: externalservice/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-egress-r27wmh2cn2psqrcc
  namespace: istio-system
spec:
  exportTo:
  - .
  gateways:
  - mw-shop-prod-db-egress-r27wmh2cn2psqrcc
  hosts:
  - mw-shop-prod-db-egress-r27wmh2cn2psqrcc.egress.meshwright
  tcp:
  - route:
    - destination:
        host: mw-shop-prod-db-egress-r27wmh2cn2psqrcc.egress.meshwright
        port:
          number: 5432
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-egress-r27wmh2cn2psqrcc
  namespace: istio-system
spec:
  action: DENY
  rules:
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/shop/sa/pay
    when:
    - key: connection.sni
      values:
      - mw-shop-prod-db-egress-r27wmh2cn2psqrcc.egress.meshwright
  selector:
    matchLabels:
      istio: egressgateway
