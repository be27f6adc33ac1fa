---
# TODO: These routes from a gateway add no client, because your policies decide which of their calls are allowed. If one
#       uses subsets, read `meshwright help reference/failover` before you add a client in another cluster:
#       VirtualService store (for store).
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    store:
      labels: {app: store}
      serviceAccount: store
    web:
      labels: {app: web}
      serviceAccount: web
  namespace: shop
  placements:
  - apps: [store, web]
    clusters: [a]
---
# AuthorizationPolicy shop/store is partly converted. After the clients are enforced wherever it is installed, remove
# its converted rules (2), and keep the rest.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# These clients come from AuthorizationPolicy shop/store: web.
# TODO: PeerAuthentication plain has the mode PERMISSIVE, and enforcing generates a STRICT one. The cluster is then
#       degraded until you remove it from its chart. To admit callers without a sidecar, see `meshwright help
#       tasks/infrastructure`.
# TODO: Rule 1 of AuthorizationPolicy shop/store was not converted, because it admits any caller.
# TODO: The API server calls port 8080 for APIService v1.example.com. Admit its addresses as a client with cidrs and
#       plaintext: true: see `meshwright help tasks/infrastructure`.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: store, project: shop, group: shop}
spec:
  ports:
  - {port: 80, protocol: HTTP, targetPort: 8080}
  - {port: 8080, protocol: HTTP, targetPort: 8081}
  - {port: 5432, protocol: TCP, targetPort: 5432}
  authorization: audit
  callsBetweenReplicas: deny
  keptPolicies:
  - {name: store, action: ALLOW, digest: a4be301f5b966dd0}
  clients: [web]
# warning: Service store: AuthorizationPolicy shop/store still has its converted rules. Remove them after the clients are enforced wherever it is installed.
# warning: Service store: This version of AuthorizationPolicy shop/store is not in keptPolicies. Remove the rules that clients can replace, review the rest, and add {name: store, action: ALLOW, digest: "f1bece29a98bd4c3"}.
