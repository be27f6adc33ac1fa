# TODO: The audit shows calls to app gone, which is not in the manifests.
# TODO: The audit shows calls to port 9090 of app catalog, which is not the targetPort of any service.
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    carts:
      labels: {app: carts}
      serviceAccount: default
    catalog:
      labels: {app: catalog}
      serviceAccount: catalog
    intruder:
      labels: {app: intruder}
      serviceAccount: intruder
    orders:
      labels: {app: orders}
      serviceAccount: default
    web:
      labels: {app: web}
      serviceAccount: web
  namespace: shop
  placements:
  - apps: [carts, catalog, intruder, orders, web]
    clusters: [shop-1]
---
# TODO: Port 8080 was called without an Istio identity. Add sidecars to the callers, or allow their addresses with
#       cidrs.
# TODO: The caller with service account bank/intruder is not in this group. To allow it, add a client with its app and
#       group.
# TODO: The caller with service account shop/unknown is not in this group. To allow it, add a client with its app and
#       group.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  targetPort: 8080
  clients: [web]
---
# TODO: Several apps use service account default, so the audit doesn't show which of them called. All were added.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog-headless, project: shop, group: shop}
spec:
  app: catalog
  port: 80
  protocol: HTTP
  authorization: audit
  headless: true
  ports:
  - {port: 7000, protocol: TCP, targetPort: 7000}
  targetPort: 8080
  clients: [carts, orders]
---
# TODO: Port 8080 was called without an Istio identity. Add sidecars to the callers, or allow their addresses with
#       cidrs.
# TODO: The app called itself from another cluster. To allow that, add the app as a client and set peers: allow.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  targetPort: 8080
