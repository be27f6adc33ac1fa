# No workload names a service account, and the members of the ring call each other by IP address.
apiVersion: apps/v1
kind: Deployment
metadata: {name: router}
spec:
  selector: {matchLabels: {app: router}}
  template:
    metadata: {labels: {app: router}}
    spec: {containers: [{name: main}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: main}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ring}
spec:
  replicas: 2
  serviceName: ring-headless
  selector: {matchLabels: {app: ring}}
  template:
    metadata: {labels: {app: ring}}
    spec: {containers: [{name: main}]}
---
apiVersion: v1
kind: Service
metadata: {name: ring}
spec: {selector: {app: ring}, ports: [{name: http, port: 3100}, {name: grpc, port: 9095}]}
---
apiVersion: v1
kind: Service
metadata: {name: ring-headless}
spec: {clusterIP: None, selector: {app: ring}, ports: [{name: grpc, port: 9095}]}
