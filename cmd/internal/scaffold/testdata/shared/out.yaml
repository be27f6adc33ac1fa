# TODO: All pods that run as one of these service accounts have the same access, because they can't be told apart:
#       default, logs.
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    db:
      labels: {app: db}
      serviceAccount: default
    logs:
      labels: {app: logs}
      serviceAccount: logs
    migrate:
      labels: {app: migrate}
      serviceAccount: default
    queue:
      labels: {app: queue}
      serviceAccount: default
    reader:
      labels: {app: reader}
      serviceAccount: logs
    report:
      labels: {app: report}
      serviceAccount: default
    shipping:
      labels: {app: shipping}
      serviceAccount: default
    writer:
      labels: {app: writer}
      serviceAccount: logs
  namespace: shop
  placements:
  - apps: [db, logs, migrate, queue, reader, report, shipping, writer]
    clusters: [shop-1]
---
# TODO: Client default-account admits every pod that runs as service account default, including apps db, migrate, queue,
#       report and shipping, because the audit can't tell which of them called.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db, project: shop, group: shop}
spec:
  port: 3306
  protocol: MYSQL
  authorization: audit
  targetPort: 3306
  clients:
  - {name: default-account, app: migrate, serviceAccount: default}
---
# TODO: "callsBetweenReplicas: allow" allows calls from every pod with service account logs. Check that no unrelated app
#       uses that account.
# TODO: Pod reader-0 has a sidecar, but called port 9095 without an Istio identity, probably by IP address. Such calls
#       use mutual TLS only if a headless Service lists the port with appProtocol: tcp, or with a name that begins with
#       tcp-.
# TODO: Port 9095 is declared as HTTP or gRPC, so calls to a pod's IP address carry no identity, and will be refused. If
#       the app makes such calls, set appProtocol: tcp for the port in the Kubernetes Service, as --patch does.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: writer-headless, project: shop, group: shop}
spec:
  app: writer
  ports:
  - {port: 7946, targetPort: 7946}
  - {port: 9095, protocol: GRPC, targetPort: 9095}
  authorization: audit
  callsBetweenReplicas: allow
  headless: true
# warning: apps db, migrate, queue, report and shipping can't be told apart, because they all run as service account default. Set serviceAccountName to db in Deployment db; report in CronJob report; shipping in Deployment shipping. With --patch, this command writes these changes for kustomize
# warning: apps logs, reader and writer can't be told apart, because they all run as service account logs. Set serviceAccountName to reader in StatefulSet reader; writer in StatefulSet writer. With --patch, this command writes these changes for kustomize
