# TODO: All pods that run as one of these service accounts have the same access, because they can't be told apart:
#       default.
# TODO: Callers were reported by 9 of the 10 clusters that run an audited service. Each agent keeps a limited number of
#       records, for at most 24 hours and only until it restarts, so check for infrequent callers.
# TODO: The clients may be incomplete: callers are missing from 1 of 10 clusters, which don't report calls. Reports
#       require an agent, sidecars, and reportFailedCalls in the cluster record.
# TODO: The clients may be incomplete: recent callers are missing from 2 of 10 clusters, whose agents are offline.
# TODO: The clients may be incomplete: the hub lists at most 1000 callers, and omitted 5 more.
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
# TODO: Port 8080 was called without an Istio identity. If the callers have no sidecar, add one, or allow their
#       addresses with cidrs and plaintext: true. If they have one, they call the pods by IP address. Such calls use
#       mutual TLS only if a headless Service lists the port with appProtocol: tcp, or with a name that begins with
#       tcp-.
# TODO: The caller with service account bank/intruder is not in the manifests. To allow it, it must be a client, with
#       its app and group.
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
# TODO: Port 80 is declared as HTTP or gRPC, so calls to a pod's IP address carry no identity, and will be refused. If
#       the app makes such calls, set appProtocol: tcp for the port in the Kubernetes Service, as --patch does.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog-headless, project: shop, group: shop}
spec:
  app: catalog
  ports:
  - {port: 80, protocol: HTTP, targetPort: 8080}
  - {port: 7000, protocol: TCP, targetPort: 7000}
  authorization: audit
  headless: true
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  targetPort: 8080
# warning: apps carts and orders can't be told apart, because they all run as service account default. Set serviceAccountName to carts in Deployment carts; orders in Deployment orders. With --patch, this command writes these changes for kustomize
# warning: callers are missing from 1 of 10 clusters, which don't report calls. Reports require an agent, sidecars, and reportFailedCalls in the cluster record
# warning: recent callers are missing from 2 of 10 clusters, whose agents are offline
# warning: the hub lists at most 1000 callers, and omitted 5 more
