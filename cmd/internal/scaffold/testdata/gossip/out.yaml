# TODO: All pods that run as one of these service accounts have the same access, because they can't be told apart:
#       default.
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    ring:
      labels: {part-of: ring}
      serviceAccount: default
  namespace: shop
  placements:
  - apps: [ring]
    clusters: [shop-1]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: ring, project: shop, group: shop}
spec:
  port: 7946
  protocol: TCP
  authorization: audit
  headless: true
  targetPort: 7946
---
# TODO: Clients of this service can reach its ports on all pods of Service ring. If the other pods use the same ports,
#       limit each client with access rules.
# TODO: Port 9150 was left out, because no pod has the container port that it names. If a container is injected for it,
#       add the port.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: reader, project: shop, group: shop}
spec:
  app: ring
  port: 3100
  protocol: HTTP
  authorization: audit
  targetPort: 3100
---
# TODO: Clients of this service can reach its ports on all pods of Service ring. If the other pods use the same ports,
#       limit each client with access rules.
# TODO: Prometheus scrapes pod port 3100 for ServiceMonitor writer, and its calls carry no identity. If the port serves
#       only metrics, move it to openPorts. Otherwise, admit Prometheus with cidrs and plaintext: true: see `meshwright
#       help tasks/infrastructure`.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: writer, project: shop, group: shop}
spec:
  app: ring
  port: 3100
  protocol: HTTP
  authorization: audit
  targetPort: 3100
# warning: Deployment reader and Deployment writer can't be told apart, because Service ring selects them all and makes them one app. A client of one can call the same port on the others, unless access rules limit its paths
# warning: app ring can't be told apart from other pods that run as service account default. Set serviceAccountName to ring in Deployment reader and Deployment writer. With --patch, this command writes these changes for kustomize
