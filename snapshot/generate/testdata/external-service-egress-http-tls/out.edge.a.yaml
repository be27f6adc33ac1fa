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
  namespace: istio-egress
type: Opaque
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p
  namespace: istio-egress
spec:
  endpoints:
  - address: api.example.com
  exportTo:
  - .
  hosts:
  - mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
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
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-da6hyijvy7xi3vwm
  namespace: shop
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
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p
  namespace: istio-egress
spec:
  exportTo:
  - .
  host: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
  trafficPolicy:
    portLevelSettings:
    - port:
        number: 80
      tls:
        credentialName: mw-shop-prod-pay-da6hyijvy7xi3vwm
        mode: MUTUAL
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
        mode: ISTIO_MUTUAL
        sni: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p
  namespace: istio-egress
spec:
  selector:
    istio: egressgateway
  servers:
  - hosts:
    - mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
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
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p
  namespace: istio-egress
spec:
  exportTo:
  - .
  gateways:
  - mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p
  hosts:
  - mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
  http:
  - rewrite:
      authority: api.example.com
    route:
    - destination:
        host: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
        port:
          number: 80
---
apiVersion: networking.istio.io/v1
kind: VirtualService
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
  http:
  - match:
    - port: 80
    rewrite:
      authority: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
    route:
    - destination:
        host: api.example.com
        port:
          number: 80
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  annotations:
    meshwright.io/intents: externalservice/shop/prod/pay
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p
  namespace: istio-egress
spec:
  action: DENY
  rules:
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/shop/sa/cart
    when:
    - key: connection.sni
      values:
      - mw-shop-prod-pay-egress-o2bvmcbhvqtp6b2p.egress.meshwright
  selector:
    matchLabels:
      istio: egressgateway
