# An example with two clusters: the catalog runs on the first, and the frontend
# on the second calls it.
#
#   meshwright server                              # in one terminal
#   meshwright apply -f deploy/example/fleet.yaml  # in another
#   meshwright status                              # both clusters
#   meshwright bundle edge/shop-2                  # the configuration of the frontend's cluster
#
# The gateways' addresses are reserved for documentation (RFC 5737): replace them
# with those of your east-west gateways.
---
# The cluster of the catalog. Its istiod connects to Meshwright at one of the
# authorities, and that name identifies the cluster. A name is no credential: on a
# real network, run an agent in the cluster, or set allowUnauthenticated.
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
  authorities: [shop-1.edge.example, 127.0.0.2]
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}
---
# The cluster of the frontend.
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
  authorities: [shop-2.edge.example, 127.0.0.3]
  gateways:
  - {name: eastwestgateway, role: eastwest, addresses: [198.51.100.10]}
---
# The labels of each app's pods, and the clusters that run them. The namespace has the
# name of the project, and each app runs with the service account of its own name.
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps:
    catalog: {labels: {app: catalog}}
    frontend: {labels: {app: frontend}}
  placements:
  - {apps: [catalog], clusters: [shop-1]}
  - {apps: [frontend], clusters: [shop-2]}
---
# Others call the catalog as catalog.shop.mesh.internal. Only its clients may:
# the frontend may read items, and nothing else. These rules make the port HTTP.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: shop, group: prod}
spec:
  port: 8080
  targetPort: 8080
  clients:
  - name: frontend
    serviceAccount: frontend
    accessPoints:
    - name: read-items
      action: ALLOW
      access: [GET, HEAD]
      url: ["/items", "/items/*"]
