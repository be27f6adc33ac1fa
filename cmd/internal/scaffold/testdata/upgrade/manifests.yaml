apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {serviceAccountName: web, containers: [{name: main}]}
---
apiVersion: v1
kind: Service
metadata: {name: web, labels: {app: web}}
spec: {selector: {app: web}, ports: [{name: http, port: 80, targetPort: 8080}, {name: http-metrics, port: 9090}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: catalog}
spec:
  selector: {matchLabels: {app: catalog}}
  template:
    metadata: {labels: {app: catalog}}
    spec: {serviceAccountName: catalog-v2, containers: [{name: main}]}
---
apiVersion: v1
kind: Service
metadata: {name: catalog, labels: {app: catalog}}
spec: {selector: {app: catalog}, ports: [{name: http, port: 8000, targetPort: 8080}, {name: grpc, port: 9000, targetPort: 9001}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {serviceAccountName: db, containers: [{name: main}]}
---
apiVersion: v1
kind: Service
metadata: {name: db, labels: {app: db}}
spec: {selector: {app: db}, ports: [{port: 5432}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: search}
spec:
  selector: {matchLabels: {app: search}}
  template:
    metadata: {labels: {app: search}}
    spec: {serviceAccountName: search, containers: [{name: main}]}
---
apiVersion: v1
kind: Service
metadata: {name: search, labels: {app: search}}
spec: {selector: {app: search}, ports: [{name: http, port: 9200}]}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: public}
spec: {hosts: [shop.example.com], gateways: [edge/public], http: [{route: [{destination: {host: web}}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: api}
spec: {selector: {app: web}, ports: [{name: http, port: 81, targetPort: 8081}, {name: http-admin, port: 9901}]}
