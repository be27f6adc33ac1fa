# TODO: All pods that run as one of these service accounts have the same access, because they can't be told apart:
#       default.
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: shop, project: shop}
spec:
  apps:
    db:
      labels: {app: db}
      serviceAccount: db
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
      serviceAccount: reader
    report:
      labels: {app: report}
      serviceAccount: report
    shipping:
      labels: {app: shipping}
      serviceAccount: shipping
    writer:
      labels: {app: writer}
      serviceAccount: writer
  namespace: shop
  placements:
  - apps: [db, logs, migrate, queue, reader, report, shipping, writer]
    clusters: [shop-1]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: db, project: shop, group: shop}
spec:
  port: 3306
  protocol: MYSQL
  authorization: audit
  targetPort: 3306
---
# TODO: This app shared a service account with app reader. If they replicate data, declare them as each other's clients,
#       because some replicas connect only after a failover.
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: writer-headless, project: shop, group: shop}
spec:
  app: writer
  ports:
  - {port: 7946, targetPort: 7946}
  - {port: 9095, protocol: TCP, targetPort: 9095}
  authorization: audit
  headless: true
# warning: anything outside the manifests that is granted to service account default, such as a role, an image pull secret or a cloud identity, must also be granted to the new accounts
# warning: anything outside the manifests that is granted to service account logs, such as a role, an image pull secret or a cloud identity, must also be granted to the new accounts
# warning: apps migrate and queue can't be told apart, because they all run as service account default. Give each app its own account where its pods are defined
--- # kustomization.yaml
# The changes that `meshwright init` needs in namespace shop.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- patch: |
    - op: add
      path: /spec/template/spec/serviceAccountName
      value: db
  target:
    group: apps
    kind: Deployment
    name: db
    version: v1
- patch: |
    - op: add
      path: /spec/template/spec/serviceAccountName
      value: reader
  target:
    group: apps
    kind: StatefulSet
    name: reader
    version: v1
- patch: |
    - op: add
      path: /subjects/-
      value:
        kind: ServiceAccount
        name: reader
        namespace: shop
  target:
    group: rbac.authorization.k8s.io
    kind: RoleBinding
    name: logs
    version: v1
- patch: |
    - op: add
      path: /spec/jobTemplate/spec/template/spec/serviceAccountName
      value: report
  target:
    group: batch
    kind: CronJob
    name: report
    version: v1
- patch: |
    - op: add
      path: /spec/template/spec/serviceAccountName
      value: shipping
  target:
    group: apps
    kind: Deployment
    name: shipping
    version: v1
- patch: |
    - op: add
      path: /spec/template/spec/serviceAccountName
      value: writer
  target:
    group: apps
    kind: StatefulSet
    name: writer
    version: v1
- patch: |
    - op: add
      path: /subjects/-
      value:
        kind: ServiceAccount
        name: writer
        namespace: shop
  target:
    group: rbac.authorization.k8s.io
    kind: RoleBinding
    name: logs
    version: v1
- patch: |
    - op: add
      path: /spec/ports/1/appProtocol
      value: tcp
  target:
    kind: Service
    name: writer-headless
    version: v1
resources:
- serviceaccounts.yaml
--- # serviceaccounts.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: db
---
apiVersion: v1
imagePullSecrets:
- name: registry
kind: ServiceAccount
metadata:
  annotations:
    iam.example.com/role: logs
  name: reader
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: report
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: shipping
---
apiVersion: v1
imagePullSecrets:
- name: registry
kind: ServiceAccount
metadata:
  annotations:
    iam.example.com/role: logs
  name: writer
