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
# AuthorizationPolicy shop/everyone is not covered, because it also applies to other pods. Keep it.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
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
  authorization: clients
  callsBetweenReplicas: deny
  keptPolicies:
  - {name: everyone, action: ALLOW, digest: ca1457c0cbcd0e56}
  - {name: no-admin, action: DENY, digest: 0f6f9f18ec09360e}
  - {name: opa, action: CUSTOM, namespace: istio-system}
# warning: Service store: This version of AuthorizationPolicy shop/everyone is not in keptPolicies. To keep it, review it, and add {name: everyone, action: ALLOW, digest: "064f64c387f4f347"}.
# warning: Service store: This version of AuthorizationPolicy shop/no-admin is not in keptPolicies. To keep it, review it, and add {name: no-admin, action: DENY, digest: "baddf2d88f729411"}.
