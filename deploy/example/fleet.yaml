# An example with two clusters. The catalog runs in shop-1, and the frontend in
# shop-2 calls it.
#
#   meshwright server                              # in one terminal
#   meshwright apply -f deploy/example/fleet.yaml  # in another
#   meshwright status                              # both clusters
#   meshwright bundle shop-2                       # the objects for the frontend's cluster
#
# The gateway addresses are reserved for documentation (RFC 5737). Replace them
# with the addresses of your east-west gateways.
---
# The catalog's cluster. An istiod that connects directly to the hub is identified by
# the host that it dials, which must be one of the configSourceHosts. A host name is not a
# credential, so on a real network, run an agent, or follow docs/tasks/delivery.md.
apiVersion: meshwright.io/v1
kind: Cluster
metadata:
  name: shop-1
  description: first shop, runs the catalog
  labels:
    tier: shop
spec:
  network: shop-1
  region: eu-north
  zone: eu-north-1
  configSourceHosts: [shop-1.edge.example, 127.0.0.2]
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}
---
# The frontend's cluster.
apiVersion: meshwright.io/v1
kind: Cluster
metadata:
  name: shop-2
  description: second shop, runs the frontend
  labels:
    tier: shop
spec:
  network: shop-2
  region: eu-north
  zone: eu-north-2
  configSourceHosts: [shop-2.edge.example, 127.0.0.3]
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [198.51.100.10]}
---
# The apps' namespace, the labels of each app's pods, and the clusters that run them.
# By default, each app's service account is named after the app.
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  namespace: shop
  apps:
    catalog: {labels: {app: catalog}}
    frontend: {labels: {app: frontend}}
  placements:
  - {apps: [catalog], clusters: [shop-1]}
  - {apps: [frontend], clusters: [shop-2]}
---
# Clients call the catalog as catalog.shop.mesh.internal. The frontend may read items, and
# all other calls are refused.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: shop, group: prod}
spec:
  port: 8080
  protocol: HTTP
  targetPort: 8080
  clients:
  - name: frontend
    allow: [GET /items, GET /items/*]
