apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    web:
      labels: {app: web}
      serviceAccount: web
  namespace: shop
  placements:
  - apps: [web]
    clusters: [shop-1]
---
# TODO: Prometheus scrapes pod port 9090 for ServiceMonitor web, and its calls carry no identity. If the port serves
#       only metrics, move it to openPorts. Otherwise, admit Prometheus with cidrs and plaintext: true: see `meshwright
#       help tasks/infrastructure`.
# TODO: Prometheus scrapes pod port 9113 for PodMonitor exporter, and its calls carry no identity. Add the port to
#       openPorts: see `meshwright help tasks/infrastructure`.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: shop}
spec:
  ports:
  - {port: 8080, protocol: HTTP, targetPort: 8080}
  - {port: 9090, protocol: HTTP, targetPort: 9090}
  authorization: audit
