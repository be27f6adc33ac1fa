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
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-egress-jr5mjsfjhc2asblv
  namespace: istio-system
spec:
  endpoints:
  - address: bank.example.com
  exportTo:
  - .
  hosts:
  - mw-shop-prod-bank-pay-egress-jr5mjsfjhc2asblv.egress.meshwright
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-jdke63olskz6ih3w
  namespace: shop
spec:
  endpoints:
  - address: istio-egressgateway.istio-system.svc.cluster.local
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-egress-jr5mjsfjhc2asblv
  namespace: istio-system
spec:
  exportTo:
  - .
  host: mw-shop-prod-bank-pay-egress-jr5mjsfjhc2asblv.egress.meshwright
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-jdke63olskz6ih3w
  namespace: shop
spec:
  exportTo:
  - .
  host: bank.example.com
  subsets:
  - name: mw-shop-prod-bank-pay-egress-jr5mjsfjhc2asblv
    trafficPolicy:
      tls:
        mode: ISTIO_MUTUAL
        sni: mw-shop-prod-bank-pay-egress-jr5mjsfjhc2asblv.egress.meshwright
  - name: mw-shop-prod-bank-web-egress-7z4kffvaw4kfblaa
    trafficPolicy:
      tls:
        mode: ISTIO_MUTUAL
        sni: mw-shop-prod-bank-web-egress-7z4kffvaw4kfblaa.egress.meshwright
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-egress-jr5mjsfjhc2asblv
  namespace: istio-system
spec:
  selector:
    istio: egressgateway
  servers:
  - hosts:
    - mw-shop-prod-bank-pay-egress-jr5mjsfjhc2asblv.egress.meshwright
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-egress-jr5mjsfjhc2asblv
  namespace: istio-system
spec:
  exportTo:
  - .
  gateways:
  - mw-shop-prod-bank-pay-egress-jr5mjsfjhc2asblv
  hosts:
  - mw-shop-prod-bank-pay-egress-jr5mjsfjhc2asblv.egress.meshwright
  http:
  - rewrite:
      authority: bank.example.com
    route:
    - destination:
        host: mw-shop-prod-bank-pay-egress-jr5mjsfjhc2asblv.egress.meshwright
        port:
          number: 80
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-jdke63olskz6ih3w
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
      authority: mw-shop-prod-bank-pay-egress-jr5mjsfjhc2asblv.egress.meshwright
    route:
    - destination:
        host: bank.example.com
        port:
          number: 80
        subset: mw-shop-prod-bank-pay-egress-jr5mjsfjhc2asblv
  - match:
    - port: 80
      sourceLabels:
        app: web
    rewrite:
      authority: mw-shop-prod-bank-web-egress-7z4kffvaw4kfblaa.egress.meshwright
    route:
    - destination:
        host: bank.example.com
        port:
          number: 80
        subset: mw-shop-prod-bank-web-egress-7z4kffvaw4kfblaa
  - directResponse:
      status: 403
    match:
    - port: 80
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-egress-jr5mjsfjhc2asblv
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
      - mw-shop-prod-bank-pay-egress-jr5mjsfjhc2asblv.egress.meshwright
  selector:
    matchLabels:
      istio: egressgateway
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-web-egress-7z4kffvaw4kfblaa
  namespace: istio-system
spec:
  endpoints:
  - address: bank.example.com
  exportTo:
  - .
  hosts:
  - mw-shop-prod-bank-web-egress-7z4kffvaw4kfblaa.egress.meshwright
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-web-egress-7z4kffvaw4kfblaa
  namespace: istio-system
spec:
  exportTo:
  - .
  host: mw-shop-prod-bank-web-egress-7z4kffvaw4kfblaa.egress.meshwright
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-web-egress-7z4kffvaw4kfblaa
  namespace: istio-system
spec:
  selector:
    istio: egressgateway
  servers:
  - hosts:
    - mw-shop-prod-bank-web-egress-7z4kffvaw4kfblaa.egress.meshwright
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-web-egress-7z4kffvaw4kfblaa
  namespace: istio-system
spec:
  exportTo:
  - .
  gateways:
  - mw-shop-prod-bank-web-egress-7z4kffvaw4kfblaa
  hosts:
  - mw-shop-prod-bank-web-egress-7z4kffvaw4kfblaa.egress.meshwright
  http:
  - rewrite:
      authority: bank.example.com
    route:
    - destination:
        host: mw-shop-prod-bank-web-egress-7z4kffvaw4kfblaa.egress.meshwright
        port:
          number: 80
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-web-egress-7z4kffvaw4kfblaa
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
      - mw-shop-prod-bank-web-egress-7z4kffvaw4kfblaa.egress.meshwright
  selector:
    matchLabels:
      istio: egressgateway
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-egress-oj7vrwpv3qbcd2m6
  namespace: istio-system
spec:
  endpoints:
  - address: db.example.com
  exportTo:
  - .
  hosts:
  - mw-shop-prod-db-egress-oj7vrwpv3qbcd2m6.egress.meshwright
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-xcs3ajeih3sqcie2
  namespace: shop
spec:
  addresses:
  - 240.241.220.61
  endpoints:
  - address: istio-egressgateway.istio-system.svc.cluster.local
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-xcs3ajeih3sqcie2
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
        sni: mw-shop-prod-db-egress-oj7vrwpv3qbcd2m6.egress.meshwright
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-egress-oj7vrwpv3qbcd2m6
  namespace: istio-system
spec:
  selector:
    istio: egressgateway
  servers:
  - hosts:
    - mw-shop-prod-db-egress-oj7vrwpv3qbcd2m6.egress.meshwright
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-egress-oj7vrwpv3qbcd2m6
  namespace: istio-system
spec:
  exportTo:
  - .
  gateways:
  - mw-shop-prod-db-egress-oj7vrwpv3qbcd2m6
  hosts:
  - mw-shop-prod-db-egress-oj7vrwpv3qbcd2m6.egress.meshwright
  tcp:
  - route:
    - destination:
        host: mw-shop-prod-db-egress-oj7vrwpv3qbcd2m6.egress.meshwright
        port:
          number: 5432
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/db
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db-egress-oj7vrwpv3qbcd2m6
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
      - mw-shop-prod-db-egress-oj7vrwpv3qbcd2m6.egress.meshwright
  selector:
    matchLabels:
      istio: egressgateway
