apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    api:
      labels: {app: api}
      serviceAccount: api
    web:
      labels: {app: web}
      serviceAccount: web
  namespace: shop
  placements:
  - apps: [api, web]
    clusters: [a]
---
# AuthorizationPolicy shop/p is not covered, because it has no converted rule. Keep it.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# TODO: Rule 1 of AuthorizationPolicy shop/p was not converted, because it has methods or paths, so it allows nothing in
#       ambient mode.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  callsBetweenReplicas: deny
  keptPolicies:
  - {name: p, action: ALLOW, digest: 23857af170b1c7f9}
  targetPort: 80
# warning: the apps use ambient mode, which has no audit. List the clients, and set "authorization: clients" before you apply new services
