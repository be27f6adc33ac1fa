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
# AuthorizationPolicy shop/p is not covered, because it has no converted rule. Keep it.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# TODO: Rule 1 of AuthorizationPolicy shop/p was not converted, because the policy may select only some pods of app api.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: default, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  callsBetweenReplicas: deny
  targetPort: 80
