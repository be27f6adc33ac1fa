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
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJORENCNTZBREFnRUNBaFIxU0tsY29VR09QdSs3MmYvVGUwRlJhaUxPZURBRkJnTXJaWEF3RHpFTk1Bc0cKQTFVRUF3d0VkR1Z6ZERBZ0Z3MHlOakV4TWpFeU1qQXhNak5hR0E4eU1USTJNVEF5T0RJeU1ERXlNMW93RHpFTgpNQXNHQTFVRUF3d0VkR1Z6ZERBcU1BVUdBeXRsY0FNaEFHNnJyTWZtbWJmeUZURGxPNzJTai80WmErK2xlQ1dmClRsYWdIcUpWaVdFMG8xTXdVVEFkQmdOVkhRNEVGZ1FVRUdNTmxxd1A3Nlo3UEgwa3czcDNWZmZFQVNNd0h3WUQKVlIwakJCZ3dGb0FVRUdNTmxxd1A3Nlo3UEgwa3czcDNWZmZFQVNNd0R3WURWUjBUQVFIL0JBVXdBd0VCL3pBRgpCZ01yWlhBRFFRRGFOUDBicW9OYjMrVHZ2Z1lONVNYclFSeTMrcXk4SHZkbnZqcXNRVmN1NStUOEwrT3FISTRUCkttM0oyTGZTUytlek5oQmVXbEVYQ3IwM2d5VDNmc1lJCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1DNENBUUF3QlFZREsyVndCQ0lFSVBiVEFtWHdNOStMdDZDYU0rZzFyRU91bktxOUZDb0czTlZhZDhIbEQwQ24KLS0tLS1FTkQgUFJJVkFURSBLRVktLS0tLQo=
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
  addresses:
  - 240.241.220.61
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
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-da6hyijvy7xi3vwm
  namespace: shop
spec:
  exportTo:
  - shop
  host: db.example.com
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 5432
      tls:
        caCertificates: system
        mode: SIMPLE
        sni: db.example.com
        subjectAltNames:
        - db.example.com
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
  host: db.example.com
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 5432
      tls:
        credentialName: mw-shop-prod-pay-da6hyijvy7xi3vwm
        mode: MUTUAL
        sni: db.example.com
        subjectAltNames:
        - db.example.com
  workloadSelector:
    matchLabels:
      app.kubernetes.io/name: cart
