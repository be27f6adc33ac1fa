# Two releases of PostgreSQL and one of etcd, laid out as Helm charts do. TestDatabases in test/traffic runs them.
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: web}}
  template:
    metadata: {labels: {app.kubernetes.io/name: web}}
    spec: {serviceAccountName: web, containers: [{name: main}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: orders-primary}
spec:
  serviceName: orders-primary-hl
  selector: {matchLabels: {app.kubernetes.io/name: postgresql, app.kubernetes.io/instance: orders, app.kubernetes.io/component: primary}}
  template:
    metadata: {labels: {app.kubernetes.io/name: postgresql, app.kubernetes.io/instance: orders, app.kubernetes.io/component: primary, helm.sh/chart: postgresql-16.7.0}}
    spec: {serviceAccountName: orders, containers: [{name: main, ports: [{name: tcp-postgresql, containerPort: 5432}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: orders-primary}
spec:
  selector: {app.kubernetes.io/name: postgresql, app.kubernetes.io/instance: orders, app.kubernetes.io/component: primary}
  ports: [{name: tcp-postgresql, port: 5432, targetPort: tcp-postgresql}]
---
apiVersion: v1
kind: Service
metadata: {name: orders-primary-hl}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: postgresql, app.kubernetes.io/instance: orders, app.kubernetes.io/component: primary}
  ports: [{name: tcp-postgresql, port: 5432, targetPort: tcp-postgresql}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: orders-read}
spec:
  serviceName: orders-read-hl
  selector: {matchLabels: {app.kubernetes.io/name: postgresql, app.kubernetes.io/instance: orders, app.kubernetes.io/component: read}}
  template:
    metadata: {labels: {app.kubernetes.io/name: postgresql, app.kubernetes.io/instance: orders, app.kubernetes.io/component: read, helm.sh/chart: postgresql-16.7.0}}
    spec: {serviceAccountName: orders, containers: [{name: main, ports: [{name: tcp-postgresql, containerPort: 5432}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: orders-read}
spec:
  selector: {app.kubernetes.io/name: postgresql, app.kubernetes.io/instance: orders, app.kubernetes.io/component: read}
  ports: [{name: tcp-postgresql, port: 5432, targetPort: tcp-postgresql}]
---
apiVersion: v1
kind: Service
metadata: {name: orders-read-hl}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: postgresql, app.kubernetes.io/instance: orders, app.kubernetes.io/component: read}
  ports: [{name: tcp-postgresql, port: 5432, targetPort: tcp-postgresql}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: billing}
spec:
  serviceName: billing-hl
  selector: {matchLabels: {app.kubernetes.io/name: postgresql, app.kubernetes.io/instance: billing, app.kubernetes.io/component: primary}}
  template:
    metadata: {labels: {app.kubernetes.io/name: postgresql, app.kubernetes.io/instance: billing, app.kubernetes.io/component: primary, helm.sh/chart: postgresql-16.7.0}}
    spec: {serviceAccountName: billing, containers: [{name: main, ports: [{name: tcp-postgresql, containerPort: 5432}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: billing}
spec:
  selector: {app.kubernetes.io/name: postgresql, app.kubernetes.io/instance: billing, app.kubernetes.io/component: primary}
  ports: [{name: tcp-postgresql, port: 5432, targetPort: tcp-postgresql}]
---
apiVersion: v1
kind: Service
metadata: {name: billing-hl}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: postgresql, app.kubernetes.io/instance: billing, app.kubernetes.io/component: primary}
  ports: [{name: tcp-postgresql, port: 5432, targetPort: tcp-postgresql}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: etcd}
spec:
  replicas: 3
  serviceName: etcd-headless
  selector: {matchLabels: {app.kubernetes.io/name: etcd, app.kubernetes.io/instance: etcd}}
  template:
    metadata: {labels: {app.kubernetes.io/name: etcd, app.kubernetes.io/instance: etcd}}
    spec: {containers: [{name: main, ports: [{name: client, containerPort: 2379}, {name: peer, containerPort: 2380}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: etcd}
spec:
  selector: {app.kubernetes.io/name: etcd, app.kubernetes.io/instance: etcd}
  ports: [{name: client, port: 2379, targetPort: client}]
---
apiVersion: v1
kind: Service
metadata: {name: etcd-headless}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: etcd, app.kubernetes.io/instance: etcd}
  ports: [{name: client, port: 2379, targetPort: client}, {name: peer, port: 2380, targetPort: peer}]
