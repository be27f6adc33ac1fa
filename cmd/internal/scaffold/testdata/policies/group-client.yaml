# This service is new.
# AuthorizationPolicy shop/p is covered. After the clients are enforced wherever it is installed, delete it.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# These clients come from AuthorizationPolicy shop/p: web.
# The scope keeps calls within each cluster. Remove it to let the clients call this service in other clusters.
# TODO: The group's client mon may make no calls, because your policies may refuse them. To admit it, remove its entry.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: default, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  callsBetweenReplicas: deny
  scope: cluster
  targetPort: 80
  clients:
  - web
  - name: mon
    allow: []
