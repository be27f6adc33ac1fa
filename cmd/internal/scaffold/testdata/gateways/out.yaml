# TODO: Admit the gateways of these routes before you turn off audit mode (see `meshwright help tasks/infrastructure`):
#       HTTPRoute all from Gateway shop/manual (for web), HTTPRoute all from Gateway shop/other (for web).
# TODO: These routes from a gateway add no client, because your policies decide which of their calls are allowed. If one
#       uses subsets, read `meshwright help reference/failover` before you add a client in another cluster: HTTPRoute
#       all (for store).
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    door:
      labels: {gateway.networking.k8s.io/gateway-name: door}
      serviceAccount: door-istio
    edge-porter:
      labels: {gateway.networking.k8s.io/gateway-name: shared}
    store:
      labels: {app: store}
      serviceAccount: store
    web:
      labels: {app: web}
      serviceAccount: web
  namespace: shop
  placements:
  - apps: [door, edge-porter, store, web]
    clusters: [shop-1]
---
# AuthorizationPolicy shop/store is covered. After the clients are enforced wherever it is installed, delete it.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: store, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  callsBetweenReplicas: deny
  targetPort: 8080
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  targetPort: 8080
  clients:
  - door
  - name: edge-porter
    namespaces: [edge]
    serviceAccount: porter
# warning: namespace shop uses the waypoint waypoint. Don't apply these documents: they would bypass its policies, and refuse its calls. See `meshwright help tasks/ambient`
# warning: the apps use ambient mode, which has no audit. List the clients, and set "authorization: clients" before you apply new services
