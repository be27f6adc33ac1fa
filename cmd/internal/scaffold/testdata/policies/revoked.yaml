# This service is new.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# TODO: Another service of these pods is enforced, so an audit would let anyone call this service. List its callers in
#       clients.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: store-peers, project: shop, group: shop}
spec:
  app: store
  port: 7000
  protocol: TCP
  authorization: clients
  callsBetweenReplicas: deny
  keptPolicies:
  - {name: store, action: ALLOW, digest: 676e2f41137c8696}
  targetPort: 7000
# warning: Service store: AuthorizationPolicy shop/store allows calls from job that the document doesn't list. Add them to the document, or remove them from the policy.
# warning: Service store: AuthorizationPolicy shop/store allows calls from web that the document doesn't list. Add them to the document, or remove them from the policy.
# warning: Service store: The audit shows calls from service account shop/web that no client allows. They add no client, because your policies may refuse them too.
