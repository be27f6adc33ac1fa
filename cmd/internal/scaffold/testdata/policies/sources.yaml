apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    api:
      labels: {app: api}
      serviceAccount: api
    bank-till: {}
    edge-proxy: {}
    jobs-namespace: {serviceAccount: '*'}
    web:
      labels: {app: web}
      serviceAccount: web
  namespace: shop
  placements:
  - apps: [api, bank-till, edge-proxy, jobs-namespace, web]
    clusters: [a]
---
# AuthorizationPolicy shop/p is partly converted. After the clients are enforced wherever it is installed, remove its
# converted rules (1, 2, 3), and keep the rest.
# Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.
# These clients come from AuthorizationPolicy shop/p: bank-till, edge-proxy, jobs-namespace and web.
# These clients match only this cluster's trust domain, so their callers in other clusters lose their access: bank-till,
# web.
# TODO: Rule 4 of AuthorizationPolicy shop/p was not converted, because the namespaces beside
#       "cluster.local/ns/shop/sa/web" don't list its namespace.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: api, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  callsBetweenReplicas: deny
  keptPolicies:
  - {name: p, action: ALLOW, digest: 5c019d9983f3c233}
  targetPort: 80
  clients:
  - name: bank-till
    namespaces: [bank]
    serviceAccount: till
  - name: edge-proxy
    namespaces: [edge]
    serviceAccount: proxy
  - name: jobs-namespace
    namespaces: [jobs]
  - web
