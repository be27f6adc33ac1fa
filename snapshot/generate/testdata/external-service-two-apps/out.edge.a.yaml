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
    meshwright.io/intents: externalservice/shop/prod/bank-guest
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-guest-hfnv5wi7ebqzijwc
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
    meshwright.io/intents: externalservice/shop/prod/bank-guest
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-bank-guest-hfnv5wi7ebqzijwc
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
        caCertificates: system
        mode: SIMPLE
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
  name: mw-shop-prod-bank-pay-selected-ktxdpqrc3k3fjfea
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
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/db1
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db1-nmgbgr3njflagn35
  namespace: shop
spec:
  addresses:
  - 240.241.75.220
  exportTo:
  - .
  hosts:
  - db1.example.com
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
    meshwright.io/intents: externalservice/shop/prod/db2
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-db2-wuy3soz5mpzbgs4o
  namespace: shop
spec:
  addresses:
  - 240.241.89.234
  exportTo:
  - .
  hosts:
  - db2.example.com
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
    meshwright.io/intents: externalservice/shop/prod/maps-pay
  labels:
    app.kubernetes.io/managed-by: meshwright
    networking.istio.io/enable-autoallocate-ip: "false"
  name: mw-shop-prod-maps-pay-7b4vjipu7fvoefyg
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - maps.example.com
  ports:
  - name: tls-443
    number: 443
    protocol: TLS
  resolution: DNS
