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
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJORENCNTZBREFnRUNBaFIxU0tsY29VR09QdSs3MmYvVGUwRlJhaUxPZURBRkJnTXJaWEF3RHpFTk1Bc0cKQTFVRUF3d0VkR1Z6ZERBZ0Z3MHlOakV4TWpFeU1qQXhNak5hR0E4eU1USTJNVEF5T0RJeU1ERXlNMW93RHpFTgpNQXNHQTFVRUF3d0VkR1Z6ZERBcU1BVUdBeXRsY0FNaEFHNnJyTWZtbWJmeUZURGxPNzJTai80WmErK2xlQ1dmClRsYWdIcUpWaVdFMG8xTXdVVEFkQmdOVkhRNEVGZ1FVRUdNTmxxd1A3Nlo3UEgwa3czcDNWZmZFQVNNd0h3WUQKVlIwakJCZ3dGb0FVRUdNTmxxd1A3Nlo3UEgwa3czcDNWZmZFQVNNd0R3WURWUjBUQVFIL0JBVXdBd0VCL3pBRgpCZ01yWlhBRFFRRGFOUDBicW9OYjMrVHZ2Z1lONVNYclFSeTMrcXk4SHZkbnZqcXNRVmN1NStUOEwrT3FISTRUCkttM0oyTGZTUytlek5oQmVXbEVYQ3IwM2d5VDNmc1lJCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
kind: Secret
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-da6hyijvy7xi3vwm
  namespace: shop
type: Opaque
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
  - name: http-443
    number: 443
    protocol: HTTP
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
  - shop
  host: api.example.com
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
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-selected-457otrqwccil6iuw
  namespace: shop
spec:
  exportTo:
  - .
  host: api.example.com
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 443
      tls:
        credentialName: mw-shop-prod-pay-da6hyijvy7xi3vwm
        mode: SIMPLE
        sni: api.example.com
        subjectAltNames:
        - api.example.com
  workloadSelector:
    matchLabels:
      app: cart
