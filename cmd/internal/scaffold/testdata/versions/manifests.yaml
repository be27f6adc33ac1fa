# One Service for two versions.
apiVersion: v1
kind: Service
metadata: {name: reviews}
spec:
  selector: {app: reviews}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: reviews-v1}
spec:
  selector: {matchLabels: {app: reviews, version: v1}}
  template:
    metadata: {labels: {app: reviews, version: v1}}
    spec: {serviceAccountName: reviews, containers: [{name: main, ports: [{name: http, containerPort: 8080}]}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: reviews-v2}
spec:
  selector: {matchLabels: {app: reviews, version: v2}}
  template:
    metadata: {labels: {app: reviews, version: v2}}
    spec: {serviceAccountName: reviews, containers: [{name: main, ports: [{name: http, containerPort: 8080}]}]}
---
# A job with the same labels does not change the app.
apiVersion: batch/v1
kind: Job
metadata: {name: migrate}
spec:
  template:
    metadata: {labels: {app: reviews, job: migrate}}
    spec: {serviceAccountName: migrate, containers: [{name: main}]}
---
# Blue and green by a well-known label, with different port numbers.
apiVersion: v1
kind: Service
metadata: {name: catalog}
spec:
  selector: {app: catalog, version: blue}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: catalog-blue}
spec:
  selector: {matchLabels: {app: catalog, version: blue}}
  template:
    metadata: {labels: {app: catalog, version: blue}}
    spec: {serviceAccountName: catalog, containers: [{name: main, ports: [{name: http, containerPort: 8080}]}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: catalog-green}
spec:
  selector: {matchLabels: {app: catalog, version: green}}
  template:
    metadata: {labels: {app: catalog, version: green}}
    spec: {serviceAccountName: catalog, containers: [{name: main, ports: [{name: http, containerPort: 8081}]}]}
---
# Blue and green by an unknown label.
apiVersion: v1
kind: Service
metadata: {name: cart}
spec:
  selector: {app: cart, slot: a}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: cart-a}
spec:
  selector: {matchLabels: {app: cart, slot: a}}
  template:
    metadata: {labels: {app: cart, slot: a}}
    spec: {serviceAccountName: cart, containers: [{name: main, ports: [{name: http, containerPort: 8080}]}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: cart-b}
spec:
  selector: {matchLabels: {app: cart, slot: b}}
  template:
    metadata: {labels: {app: cart, slot: b}}
    spec: {serviceAccountName: cart, containers: [{name: main, ports: [{name: http, containerPort: 8080}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: pay}
spec:
  selector: {app: pay, rollouts-pod-template-hash: 5d4f}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: pay}
spec:
  selector: {matchLabels: {app: pay}}
  template:
    metadata: {labels: {app: pay}}
    spec: {serviceAccountName: pay, containers: [{name: main, ports: [{name: http, containerPort: 8080}]}]}
