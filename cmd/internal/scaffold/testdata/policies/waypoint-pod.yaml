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
# AuthorizationPolicy shop/p is not covered, because no Service document describes Pod waypoint. Keep it.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  callsBetweenReplicas: deny
  keptPolicies:
  - {name: p, action: ALLOW, digest: 58e75e3374792a38}
  targetPort: 80
