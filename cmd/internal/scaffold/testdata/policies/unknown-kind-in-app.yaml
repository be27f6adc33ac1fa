# TODO: These routes from a gateway add no client, because your policies decide which of their calls are allowed. If one
#       uses subsets, read `meshwright help reference/failover` before you add a client in another cluster: Ingress in
#       (for admin).
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    admin:
      labels: {app: api}
      serviceAccount: api
    web:
      labels: {app: web}
      serviceAccount: web
  namespace: shop
  placements:
  - apps: [admin, web]
    clusters: [a]
---
# AuthorizationPolicy shop/p is not covered, because it also protects future pods that lack the labels app=api. Keep it.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# TODO: End the audit of the services admin and api in one write. They share their pods, so enforcing one lets anyone
#       call the ports of those that are still audited.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: admin, project: shop, group: shop}
spec:
  port: 90
  protocol: HTTP
  authorization: audit
  callsBetweenReplicas: deny
  targetPort: 90
---
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# TODO: End the audit of the services admin and api in one write. They share their pods, so enforcing one lets anyone
#       call the ports of those that are still audited.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: shop}
spec:
  app: admin
  port: 80
  protocol: HTTP
  authorization: audit
  callsBetweenReplicas: deny
  targetPort: 80
