# Objects from a cluster: pods and old revisions add no apps.
apiVersion: v1
kind: Pod
metadata: {name: web-5d4f-x2x9z, namespace: shop, ownerReferences: [{kind: ReplicaSet, name: web-5d4f, controller: true}], labels: {app: web, pod-template-hash: 5d4f}}
spec: {serviceAccountName: web}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {serviceAccountName: web, containers: [{name: main}]}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: web-77c8, namespace: shop, ownerReferences: [{kind: Deployment, name: web, controller: true}]}
spec:
  selector: {matchLabels: {app: web, pod-template-hash: 77c8}}
  template:
    metadata: {labels: {app: web, pod-template-hash: 77c8}}
    spec: {serviceAccountName: old, containers: [{name: main}]}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: backup, namespace: shop}
spec: {jobTemplate: {spec: {template: {metadata: {labels: {app: backup}}, spec: {serviceAccount: backup}}}}}
---
# An operator creates these pods, and moves their role label.
apiVersion: v1
kind: Pod
metadata: {name: db-1, namespace: shop, ownerReferences: [{kind: Cluster, name: db, controller: true}], labels: {cluster: db, role: primary}}
spec: {serviceAccountName: db}
---
apiVersion: v1
kind: Pod
metadata: {name: db-2, namespace: shop, ownerReferences: [{kind: Cluster, name: db, controller: true}], labels: {cluster: db, role: replica}}
spec: {serviceAccountName: db}
---
apiVersion: v1
kind: Service
metadata: {name: db-primary, namespace: shop}
spec:
  selector: {cluster: db, role: primary}
  ports: [{name: tcp, port: 5432}]
---
apiVersion: v1
kind: Service
metadata: {name: db-headless, namespace: shop}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {cluster: db}
  ports: [{name: tcp, port: 5432}]
