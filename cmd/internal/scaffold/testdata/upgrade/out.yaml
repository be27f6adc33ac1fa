# App catalog now runs as service account catalog-v2 instead of catalog. Its calls fail unless the pods and this
# document agree, so change both together.
# App search is new.
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: retail}
spec:
  apps:
    catalog:
      labels: {app: catalog}
      serviceAccount: catalog-v2
    db:
      labels: {app: db}
    search:
      labels: {app: search}
      serviceAccount: search
    storefront:
      labels: {app: web}
      serviceAccount: web
  namespace: shop
  placements:
  - apps: [till]
    clusters: [shop-2]
  - apps: [storefront, catalog, db, search]
    selector: {tier: shop}
---
# Port 8000 is new. The service's clients may call it.
# Port 80 was removed.
# Port 9000 now targets pod port 9001.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: retail, group: prod, description: The items.}
spec:
  ports:
  - {port: 8000, protocol: HTTP, targetPort: 8080}
  - {port: 9000, protocol: GRPC, targetPort: 9001}
  scope: region
  clients: [storefront]
---
# Client storefront is new, because the audit shows its calls.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db, project: retail, group: prod}
spec:
  port: 5432
  authorization: audit
  clients: [catalog, storefront]
---
# This service is new.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: search, project: retail, group: prod}
spec:
  port: 9200
  protocol: HTTP
  authorization: audit
  targetPort: 9200
# warning: Service legacy is not in the manifests. If it was removed, delete the document legacy
# warning: client default-account of service api admits service account default, but app db runs as db. Replace the client with the apps that call the service
# warning: Service db: Port 5432 was called without an Istio identity. If the callers have no sidecar, add one, or allow their addresses with cidrs and plaintext: true. If they have one, they call the pods by IP address. Such calls use mutual TLS only if a headless Service lists the port with appProtocol: tcp, or with a name that begins with tcp-.
# warning: Service api: Port 81 is new. The service's clients may call it. Port 80 was removed. The service is exposed, so edit its ports yourself.
# warning: Service web: The manifests route calls from ingress-gateway to the service, but it is not a client.
