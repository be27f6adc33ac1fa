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
    meshwright.io/intents: externalservice/shop/prod/a
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-a-hldfkz3yq6t2wveh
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
  - name: tls-443
    number: 443
    protocol: TLS
  - name: http-8443
    number: 8443
    protocol: HTTP
  - name: http-9443
    number: 9443
    protocol: HTTP
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/a
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-a-hldfkz3yq6t2wveh
  namespace: shop
spec:
  exportTo:
  - shop
  host: api.example.com
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 8443
      tls:
        caCertificates: system
        mode: SIMPLE
        sni: api.example.com
        subjectAltNames:
        - api.example.com
    - port:
        number: 9443
      tls:
        caCertificates: system
        mode: SIMPLE
        sni: api.example.com
        subjectAltNames:
        - api.example.com
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/d
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-d-selected-fy654kxmenl3jdv3
  namespace: shop
spec:
  exportTo:
  - .
  host: api.example.com
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 8443
      tls:
        caCertificates: system
        mode: SIMPLE
        sni: api.example.com
        subjectAltNames:
        - api.example.com
    - port:
        number: 9443
      tls:
        credentialName: api-client
        mode: MUTUAL
        sni: api.example.com
        subjectAltNames:
        - api.example.com
  workloadSelector:
    matchLabels:
      app: cart
