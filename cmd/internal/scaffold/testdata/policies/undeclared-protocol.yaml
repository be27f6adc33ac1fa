--- # the rule names only the other port
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    api:
      labels: {app: api}
      serviceAccount: api
    web: {serviceAccount: web}
  namespace: shop
  placements:
  - apps: [api, web]
    clusters: [a]
---
# AuthorizationPolicy shop/api is covered. After the clients are enforced wherever it is installed, delete it.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# These clients come from AuthorizationPolicy shop/api: web.
# Enforcing rules with paths makes the port refuse all paths with an encoded slash (%2F).
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: shop}
spec:
  ports:
  - {port: 8080, protocol: HTTP, targetPort: 8080}
  - {port: 8001, protocol: TCP, targetPort: 8001}
  authorization: audit
  callsBetweenReplicas: deny
  clients:
  - name: web
    allow:
    - methods: [POST]
      paths: [/]
      ports: [8080]
--- # another operation names the port
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    api:
      labels: {app: api}
      serviceAccount: api
  namespace: shop
  placements:
  - apps: [api]
    clusters: [a]
---
# AuthorizationPolicy shop/api is not covered, because it has no converted rule. Keep it.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# TODO: Rule 1 of AuthorizationPolicy shop/api was not converted, because port 8001 declares no protocol (set its
#       appProtocol, and run this command again).
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: shop}
spec:
  ports:
  - {port: 8080, protocol: HTTP, targetPort: 8080}
  - {port: 8001, targetPort: 8001}
  authorization: audit
  callsBetweenReplicas: deny
  keptPolicies:
  - {name: api, action: ALLOW, digest: 6a5cc9c3e0ae2e5a}
--- # the rule names no port
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    api:
      labels: {app: api}
      serviceAccount: api
  namespace: shop
  placements:
  - apps: [api]
    clusters: [a]
---
# AuthorizationPolicy shop/api is not covered, because it has no converted rule. Keep it.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# TODO: Rule 1 of AuthorizationPolicy shop/api was not converted, because port 8001 declares no protocol (set its
#       appProtocol, and run this command again).
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: shop}
spec:
  ports:
  - {port: 8080, protocol: HTTP, targetPort: 8080}
  - {port: 8001, targetPort: 8001}
  authorization: audit
  callsBetweenReplicas: deny
  keptPolicies:
  - {name: api, action: ALLOW, digest: 98c77b5dfc29cbba}
