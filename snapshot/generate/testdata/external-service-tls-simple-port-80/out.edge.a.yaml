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
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-da6hyijvy7xi3vwm
  namespace: shop
spec:
  exportTo:
  - .
  hosts:
  - api.example.com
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
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-da6hyijvy7xi3vwm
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
        caCertificates: system
        mode: SIMPLE
        sni: api.example.com
        subjectAltNames:
        - api.example.com
