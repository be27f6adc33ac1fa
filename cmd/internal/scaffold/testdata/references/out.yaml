# TODO: Admit the gateways of these routes before you turn off audit mode (see `meshwright help tasks/infrastructure`):
#       HTTPRoute web from Gateway gateways/edge (for web).
# TODO: Admit the ingress controllers of these objects before you turn off audit mode (see `meshwright help
#       tasks/infrastructure`): Ingress web (for web).
# TODO: The ingress gateway must be in the cluster record. It is a client because of these routes: VirtualService public
#       (for web).
# TODO: These Sidecars limit the hosts that their pods can call. To let the pods call global names, they must import
#       "./*.mesh.internal": default.
# TODO: These objects also restrict callers. They must admit each client, and the east-west gateway's pods for clients
#       in other clusters: NetworkPolicy catalog (for catalog).
# TODO: These objects apply only to callers in the same cluster, and conflict with trafficPolicy. For callers in other
#       clusters, move their settings to trafficPolicy: DestinationRule affinity (for catalog).
# TODO: These objects route only the calls to a Kubernetes name from within a cluster. Calls to the global name and
#       calls from other clusters bypass them (see `meshwright help tasks/canary`): VirtualService canary (for catalog).
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    adapter:
      labels: {app: adapter}
      serviceAccount: adapter
    catalog:
      labels: {app: catalog}
      serviceAccount: catalog
    operator:
      labels: {app: operator}
      serviceAccount: operator
    partner-gateway:
      labels: {app: partner-gateway}
      serviceAccount: partner-gateway
    web:
      labels: {app: web}
      serviceAccount: web
  namespace: shop
  placements:
  - apps: [adapter, catalog, operator, partner-gateway, web]
    clusters: [shop-1]
---
# TODO: Port 6443 stays open to every caller, because the API server calls it for APIService v1.metrics.example.com.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: adapter, project: shop, group: shop}
spec:
  port: 6443
  protocol: HTTPS
  authorization: open
  targetPort: 6443
  tlsMode: DISABLE
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: shop, group: shop}
spec:
  port: 8080
  protocol: HTTP
  authorization: audit
  targetPort: 8080
  clients: [partner-gateway]
---
# TODO: Port 443 stays open to every caller, because the API server calls it for ValidatingWebhookConfiguration
#       operator.
# TODO: Port 443 stays open to every caller, because the API server calls it for the conversion webhook of
#       CustomResourceDefinition tills.example.com.
# TODO: Prometheus scrapes pod port 8080 for PodMonitor pods, and its calls carry no identity. Admit its addresses with
#       cidrs and plaintext: true: see `meshwright help tasks/infrastructure`.
# TODO: Prometheus scrapes pod port 8080 for ServiceMonitor operator, and its calls carry no identity. Admit its
#       addresses with cidrs and plaintext: true: see `meshwright help tasks/infrastructure`.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: operator, project: shop, group: shop}
spec:
  port: 8080
  protocol: HTTP
  authorization: audit
  openPorts: [9443]
  targetPort: 8080
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: shop}
spec:
  port: 80
  protocol: HTTP
  authorization: audit
  targetPort: 8080
  clients:
  - {name: ingress-gateway, ingressGateway: true}
