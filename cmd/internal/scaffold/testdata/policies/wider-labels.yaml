# App db is new.
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop}
spec:
  apps:
    api:
      labels: {part: shop}
    db:
      labels: {part: shop}
      serviceAccount: db
    web: {serviceAccount: web}
  namespace: shop
  placements:
  - apps: [api, web, mon, db]
    clusters: [a]
---
# This service is new.
# AuthorizationPolicy shop/p is not covered, because it also protects future pods that lack the labels part=shop. Keep
# it.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: default, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  callsBetweenReplicas: deny
  keptPolicies:
  - {name: p, action: ALLOW, digest: 58e75e3374792a38}
  targetPort: 80
