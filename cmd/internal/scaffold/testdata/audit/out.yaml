# TODO: All pods that run as one of these service accounts have the same access, because they can't be told apart:
#       default.
# TODO: The audit shows calls to app gone, which is not in the manifests.
# TODO: The audit shows calls to port 9090 of app catalog, which is not the targetPort of any service. If the app's own
#       pods call it, list it in a headless Service with appProtocol: tcp. If it is a metrics port, add it to openPorts,
#       which lets anyone call it.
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
# TODO: The caller with service account shop/unknown is not in the manifests. To allow it, it must be a client, with its
#       app and group.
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
# TODO: Client default-account admits every pod that runs as service account default, including apps carts and orders,
#       because the audit can't tell which of them called.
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
  clients:
  - {name: default-account, app: carts, serviceAccount: default}
---
# TODO: Port 8080 was called without an Istio identity. If the callers have no sidecar, add one, or allow their
#       addresses with cidrs and plaintext: true. If they have one, they call the pods by IP address. Such calls use
#       mutual TLS only if a headless Service lists the port with appProtocol: tcp, or with a name that begins with
#       tcp-.
# TODO: The app called itself from another cluster. To allow that, add the app as a client and set callsBetweenReplicas:
#       allow.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  targetPort: 8080
# warning: apps carts and orders can't be told apart, because they all run as service account default. Set serviceAccountName to carts in Deployment carts; orders in Deployment orders. With --patch, this command writes these changes for kustomize
