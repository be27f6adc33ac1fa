# A chart as `helm create` lays it out. Its test pod has the app's labels, but uses the default service account.
apiVersion: v1
kind: Service
metadata: {name: orders}
spec:
  selector: {app.kubernetes.io/name: orders, app.kubernetes.io/instance: prod}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: orders}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: orders, app.kubernetes.io/instance: prod}
  template:
    metadata:
      labels: {app.kubernetes.io/name: orders, app.kubernetes.io/instance: prod, helm.sh/chart: orders-0.1.0}
    spec:
      serviceAccountName: orders
      containers: [{name: orders, ports: [{name: http, containerPort: 8080}]}]
---
apiVersion: v1
kind: Pod
metadata:
  name: orders-test-connection
  labels: {app.kubernetes.io/name: orders, app.kubernetes.io/instance: prod, helm.sh/chart: orders-0.1.0}
  annotations: {helm.sh/hook: test}
spec:
  containers: [{name: wget}]
---
# Other hooks run in production, so they remain possible callers.
apiVersion: batch/v1
kind: Job
metadata:
  name: orders-migration
  annotations: {helm.sh/hook: "post-install,post-upgrade"}
spec:
  template:
    metadata:
      labels: {app.kubernetes.io/name: orders-migration}
    spec:
      serviceAccountName: orders-migration
      containers: [{name: migrate}]
