apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: istioresource/shop/prod/routes
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: reviews
  namespace: web
spec:
  hosts:
  - reviews.web.svc.k8s.local
  - ratings.shop
  - 2001:db8::1
  http:
  - mirror:
      host: copies.web.svc.k8s.local
    route:
    - destination:
        host: reviews.web.svc.k8s.local
  - mirrors:
    - destination:
        host: copies.web.svc.k8s.local
      percentage:
        value: 1
    route:
    - destination:
        host: reviews.web.svc.k8s.local
  tcp:
  - route:
    - destination:
        host: reviews.shop.svc.cluster.local
  tls:
  - match:
    - sniHosts:
      - ratings.shop
    route:
    - destination:
        host: reviews.web.svc.k8s.local
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  annotations:
    meshwright.io/intents: istioresource/shop/prod/rule
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: reviews
  namespace: shop
spec:
  host: reviews.shop.svc.k8s.local
