# This service is new.
# TODO: Another service of these pods is enforced, so an audit would let anyone call this service. List its callers in
#       clients.
# TODO: Ingress in routes a gateway's calls to this service, but adds no client, because your policies decide which of
#       those calls are allowed. If it uses subsets, read `meshwright help reference/failover` before you add a client
#       in another cluster.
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
