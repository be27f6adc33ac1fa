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
  - reviews.web.svc.cluster.local
  - ratings.shop
  - 2001:db8::1
  http:
  - mirror:
      host: copies.web.svc.cluster.local
    route:
    - destination:
        host: reviews.web.svc.cluster.local
  - mirrors:
    - destination:
        host: copies.web.svc.cluster.local
      percentage:
        value: 1
    route:
    - destination:
        host: reviews.web.svc.cluster.local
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
        host: reviews.web.svc.cluster.local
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
  host: reviews.shop.svc.cluster.local
