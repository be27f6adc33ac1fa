apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  annotations:
    meshwright.io/intents: istioresource/shop/prod/split
    note: mine
  labels:
    app.kubernetes.io/managed-by: meshwright
    team: web
  name: split
  namespace: shop
spec:
  hosts:
  - reviews.example.com
  http:
  - route:
    - destination:
        host: v1.example.com
      weight: 75
    - destination:
        host: v2.example.com
      weight: 25
    timeout: 1.500s
