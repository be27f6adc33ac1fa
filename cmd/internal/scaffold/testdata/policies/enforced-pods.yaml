# This service is new.
# TODO: Another service of these pods is enforced, so an audit would let anyone call this service. List its callers in
#       clients.
# TODO: These routes from a gateway add no client, because your policies decide which of their calls are allowed. If one
#       uses subsets, read `meshwright help reference/failover` before you add a client in another cluster: Ingress in
#       (for admin).
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: admin, project: default, group: shop}
spec:
  app: api
  port: 90
  protocol: HTTP
  authorization: clients
  callsBetweenReplicas: deny
  targetPort: 90
