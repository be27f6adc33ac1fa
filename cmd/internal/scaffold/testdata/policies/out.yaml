# TODO: These policies were not converted, because they select no pods that have a Service document. Keep them: web.
# TODO: These routes from a gateway add no client, because your policies decide which of their calls are allowed. If one
#       uses subsets, read `meshwright help reference/failover` before you add a client in another cluster:
#       VirtualService store (for store).
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    cart:
      labels: {app: cart}
      serviceAccount: cart
    istio-system-ingress: {}
    job: {serviceAccount: job}
    legacy:
      labels: {app: legacy}
      serviceAccount: legacy
    monitoring-namespace: {serviceAccount: '*'}
    news:
      labels: {app: news}
      serviceAccount: news
    store:
      labels: {app: store}
      serviceAccount: store
    vault:
      labels: {app: vault}
      serviceAccount: vault
    web:
      labels: {app: web}
      serviceAccount: web
  namespace: shop
  placements:
  - apps:
    - cart
    - istio-system-ingress
    - job
    - legacy
    - monitoring-namespace
    - news
    - store
    - vault
    - web
    clusters: [shop-1]
---
# AuthorizationPolicy shop/cart is covered. After the clients are enforced wherever it is installed, delete it.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# These clients come from AuthorizationPolicy shop/cart: cart, istio-system-ingress, job, monitoring-namespace and web.
# Enforcing rules with paths makes the port refuse all paths with an encoded slash (%2F).
# These clients match only this cluster's trust domain, so their callers in other clusters lose their access:
# monitoring-namespace.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: cart, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  callsBetweenReplicas: allow
  targetPort: 8080
  clients:
  - cart
  - name: istio-system-ingress
    namespaces: [istio-system]
    serviceAccount: ingress
  - job
  - name: monitoring-namespace
    namespaces: [monitoring]
    allow:
    - ports: [8080]
  - name: web
    allow:
    - GET /items/*
    - methods: [PUT, POST]
---
# AuthorizationPolicy shop/legacy is not covered, because it has no converted rule. Keep it.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# TODO: Rule 1 of AuthorizationPolicy shop/legacy was not converted, because port 80 declares no protocol (set its
#       appProtocol, and run this command again).
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: legacy, project: shop, group: shop}
spec:
  port: 80
  authorization: audit
  callsBetweenReplicas: deny
  keptPolicies:
  - {name: legacy, action: ALLOW, digest: 23857af170b1c7f9}
  targetPort: 8080
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: news, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  keptPolicies:
  - {name: deny, action: DENY, digest: 58e75e3374792a38}
  targetPort: 8080
---
# AuthorizationPolicy shop/store is partly converted. After the clients are enforced wherever it is installed, remove
# its converted rules (2), and keep the rest.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# These clients come from AuthorizationPolicy shop/store: web.
# TODO: PeerAuthentication store accepts plaintext on pod port 9090, and enforcing may refuse those calls. The cluster
#       is degraded until you admit them, or remove the exception: see `meshwright help tasks/infrastructure`.
# TODO: Rule 1 of AuthorizationPolicy shop/store was not converted, because it has the field to[0].operation.hosts.
# TODO: Rule 3 of AuthorizationPolicy shop/store was not converted, because it admits any caller.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: store, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  callsBetweenReplicas: deny
  keptPolicies:
  - {name: store, action: ALLOW, digest: edd8f129da06e4c8}
  targetPort: 8080
  clients: [web]
---
# AuthorizationPolicy istio-system/vault is not covered, because it also applies to other pods. Keep it.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: vault, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  callsBetweenReplicas: deny
  keptPolicies:
  - {name: vault, action: ALLOW, namespace: istio-system}
  targetPort: 8080
