# TODO: Sidecar default limits the hosts that its pods can call. To let them call global names, it must import
#       "./*.mesh.internal".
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
# TODO: DestinationRule affinity applies only to callers in the same cluster, and conflicts with trafficPolicy. For
#       callers in other clusters, move its settings to trafficPolicy.
# TODO: NetworkPolicy catalog also restricts the callers of these pods. It must admit each client, and the east-west
#       gateway's pods for clients in other clusters.
# TODO: VirtualService canary routes only the calls to this service's Kubernetes name from within a cluster. Calls to
#       the global name and calls from other clusters bypass it: see `meshwright help tasks/canary`.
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
# TODO: HTTPRoute web routes calls from Gateway gateways/edge to this service. Admit that gateway before you turn off
#       audit mode: see `meshwright help tasks/infrastructure`.
# TODO: Ingress web routes calls to this service. Admit its ingress controller before you turn off audit mode: see
#       `meshwright help tasks/infrastructure`.
# TODO: The ingress gateway is a client, because VirtualService public routes its calls to this service. The gateway
#       must be in the cluster record.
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
