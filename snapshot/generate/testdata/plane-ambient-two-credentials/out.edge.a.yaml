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
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  annotations:
    gateway.istio.io/service-account: mw-shop-prod-waypoint-qnbkx2holav26gww
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-waypoint-qnbkx2holav26gww
  namespace: shop
spec:
  gatewayClassName: istio-waypoint
  listeners:
  - name: mesh
    port: 15008
    protocol: HBONE
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-pay,/v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-web
  labels:
    app.kubernetes.io/managed-by: meshwright
    istio.io/use-waypoint: mw-shop-prod-waypoint-qnbkx2holav26gww
  name: mw-shop-prod-bank-pay-jdke63olskz6ih3w
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - bank.example.com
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-pay,/v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-jdke63olskz6ih3w
  namespace: shop
spec:
  exportTo:
  - shop
  host: bank.example.com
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
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-pay,/v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-selected-widn7rioi7hjrlwz
  namespace: shop
spec:
  exportTo:
  - .
  host: bank.example.com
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
  workloadSelector:
    matchLabels:
      app: pay
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-pay,/v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-sidecars-rqljxqxuiiaxjaee
  namespace: shop
spec:
  exportTo:
  - .
  host: bank.example.com
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 80
      tls:
        caCertificates: system
        mode: SIMPLE
        sni: bank.example.com
        subjectAltNames:
        - bank.example.com
  workloadSelector:
    matchLabels:
      security.istio.io/tlsMode: istio
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-pay,/v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-web-selected-wj7pagbb7pgkehgm
  namespace: shop
spec:
  exportTo:
  - .
  host: bank.example.com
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
  workloadSelector:
    matchLabels:
      app: web
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-pay,/v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/outbound-intents/bank-web
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-pay-waypoint-ivoa63uzo4acnsyd
  namespace: shop
spec:
  rules:
  - from:
    - source:
        principals:
        - cluster.local/ns/shop/sa/pay
    to:
    - operation:
        ports:
        - "80"
  targetRefs:
  - group: networking.istio.io
    kind: ServiceEntry
    name: mw-shop-prod-bank-pay-jdke63olskz6ih3w
