# A gateway's service account narrows a gateway client, an exposed service and ingress failover. Without an account, the gateway's whole
# namespace is admitted, which causes a warning if apps run there.
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
spec:
  network: a
  trustDomain: a.example
  gateways:
  - {name: eastwest, role: eastwest, addresses: [192.0.2.1]}
  - name: door-istio
    role: ingress
    namespace: shop
    selector: {gateway.networking.k8s.io/gateway-name: door}
    serviceAccount: door-istio
    addresses: [203.0.113.1]
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec:
  network: b
  trustDomain: b.example
  gateways:
  - {name: eastwest, role: eastwest, addresses: [192.0.2.2]}
  - {name: ingress, role: ingress, namespace: shop, addresses: [203.0.113.2]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  namespace: shop
  apps: {cart: {labels: {app: cart}}, web: {labels: {app: web}}}
  placements: [{apps: [cart], clusters: [a]}, {apps: [web], clusters: [a, b]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: cart, project: shop, group: prod}
spec:
  port: 80
  targetPort: 8080
  protocol: HTTP
  clients:
  - {name: gateway, ingressGateway: true}
  - {name: scraper, cidrs: [198.18.0.0/24], plaintext: true}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: prod}
spec:
  port: 80
  targetPort: 8080
  protocol: HTTP
  expose: {hosts: [www.shop.example]}
  trafficPolicy: {locality: {mode: local-first}}
