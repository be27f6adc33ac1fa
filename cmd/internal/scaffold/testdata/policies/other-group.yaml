# This service is new.
# AuthorizationPolicy shop/p is not covered, because it selects pods that already have a Service document. Keep it.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# TODO: Another service of these pods is enforced, so an audit would let anyone call this service. List its callers in
#       clients.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: admin, project: default, group: other}
spec:
  app: api
  port: 90
  protocol: HTTP
  authorization: clients
  callsBetweenReplicas: deny
  keptPolicies:
  - {name: p, action: ALLOW, digest: 58e75e3374792a38}
  targetPort: 90
---
# This service is new.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# TODO: Another service of these pods is enforced, so an audit would let anyone call this service. List its callers in
#       clients.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: default, group: other}
spec:
  port: 80
  protocol: HTTP
  authorization: clients
  callsBetweenReplicas: deny
  keptPolicies:
  - {name: p, action: ALLOW, digest: 58e75e3374792a38}
  targetPort: 80
