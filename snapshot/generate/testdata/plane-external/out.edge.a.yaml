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
    meshwright.io/intents: externalservice/shop/prod/endpoints
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-endpoints-gtucxkftvjtzi7z6
  namespace: shop
spec:
  addresses:
  - 240.241.0.236
  endpoints:
  - address: db.example.net
  exportTo:
  - .
  hosts:
  - fixed.example.net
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
    meshwright.io/intents: externalservice/shop/prod/mixed-tcp
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-mixed-tcp-bkvqxtusp7dvorw7
  namespace: shop
spec:
  addresses:
  - 240.241.138.171
  exportTo:
  - .
  hosts:
  - mail.example.net
  ports:
  - name: tcp-25
    number: 25
    protocol: TCP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/shared-ambient
  labels:
    app.kubernetes.io/managed-by: meshwright
    networking.istio.io/enable-autoallocate-ip: "false"
  name: mw-shop-prod-shared-ambient-huavsf7x4goskclk
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - shared.example.net
  ports:
  - name: http-80
    number: 80
    protocol: HTTP
  - name: https-443
    number: 443
    protocol: HTTPS
  resolution: DNS
