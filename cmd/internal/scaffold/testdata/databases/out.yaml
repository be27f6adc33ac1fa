# TODO: All pods that run as one of these service accounts have the same access, because they can't be told apart:
#       default, orders.
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps:
    billing:
      labels:
        app.kubernetes.io/component: primary
        app.kubernetes.io/instance: billing
        app.kubernetes.io/name: postgresql
      serviceAccount: billing
    etcd:
      labels: {app.kubernetes.io/instance: etcd, app.kubernetes.io/name: etcd}
      serviceAccount: default
    orders-primary:
      labels:
        app.kubernetes.io/component: primary
        app.kubernetes.io/instance: orders
        app.kubernetes.io/name: postgresql
      serviceAccount: orders
    orders-read:
      labels:
        app.kubernetes.io/component: read
        app.kubernetes.io/instance: orders
        app.kubernetes.io/name: postgresql
      serviceAccount: orders
    web:
      labels: {app.kubernetes.io/name: web}
      serviceAccount: web
  namespace: shop
  placements:
  - apps: [billing, etcd, orders-primary, orders-read, web]
    clusters: [shop-1]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: billing, project: shop, group: prod}
spec:
  port: 5432
  protocol: TCP
  authorization: audit
  targetPort: 5432
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: billing-hl, project: shop, group: prod}
spec:
  app: billing
  port: 5432
  protocol: TCP
  authorization: audit
  headless: true
  targetPort: 5432
---
# TODO: "callsBetweenReplicas: allow" allows calls from every pod with service account default. Check that no unrelated
#       app uses that account.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: etcd, project: shop, group: prod}
spec:
  port: 2379
  authorization: audit
  callsBetweenReplicas: allow
  targetPort: 2379
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: etcd-headless, project: shop, group: prod}
spec:
  app: etcd
  ports:
  - {port: 2379, targetPort: 2379}
  - {port: 2380, targetPort: 2380}
  authorization: audit
  callsBetweenReplicas: allow
  headless: true
---
# TODO: "callsBetweenReplicas: allow" allows calls from every pod with service account orders. Check that no unrelated
#       app uses that account.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: orders-primary, project: shop, group: prod}
spec:
  port: 5432
  protocol: TCP
  authorization: audit
  callsBetweenReplicas: allow
  targetPort: 5432
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: orders-primary-hl, project: shop, group: prod}
spec:
  app: orders-primary
  port: 5432
  protocol: TCP
  authorization: audit
  callsBetweenReplicas: allow
  headless: true
  targetPort: 5432
---
# TODO: "callsBetweenReplicas: allow" allows calls from every pod with service account orders. Check that no unrelated
#       app uses that account.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: orders-read, project: shop, group: prod}
spec:
  port: 5432
  protocol: TCP
  authorization: audit
  callsBetweenReplicas: allow
  targetPort: 5432
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: orders-read-hl, project: shop, group: prod}
spec:
  app: orders-read
  port: 5432
  protocol: TCP
  authorization: audit
  callsBetweenReplicas: allow
  headless: true
  targetPort: 5432
# warning: app etcd can't be told apart from other pods that run as service account default. Set serviceAccountName to etcd in StatefulSet etcd. With --patch, this command writes these changes for kustomize
# warning: apps orders-primary and orders-read can't be told apart, because they all run as service account orders. Set serviceAccountName to orders-primary in StatefulSet orders-primary; orders-read in StatefulSet orders-read. With --patch, this command writes these changes for kustomize
