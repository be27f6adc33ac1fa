apiVersion: apps/v1
kind: Deployment
metadata: {name: dns}
spec:
  selector: {matchLabels: {app: dns, metrics: "yes"}}
  template:
    metadata: {labels: {app: dns, metrics: "yes"}}
    spec: {serviceAccountName: dns, containers: [{name: main}]}
---
apiVersion: v1
kind: Service
metadata: {name: dns}
spec:
  type: LoadBalancer
  selector: {app: dns}
  ports: [
    {name: dns, port: 53, protocol: UDP}, {name: udp-fallback, port: 53}, {name: grpc-web-api, port: 81, targetPort: 8081},
    {name: tcp, port: 82, appProtocol: kubernetes.io/h2c}, {name: events, port: 83, appProtocol: kubernetes.io/ws}, {name: httpd, port: 84, targetPort: missing}]
---
apiVersion: v1
kind: Service
metadata: {name: syslog}
spec:
  selector: {app: dns}
  ports: [{port: 514, protocol: UDP}]
---
apiVersion: v1
kind: Service
metadata: {name: alias}
spec:
  type: ExternalName
  externalName: "db.example\nkind: Injected"
  ports: [{name: http, port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: manual}
spec:
  ports: [{name: http, port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: orphan}
spec:
  selector: {app: none}
  ports: [{name: http, port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: elsewhere, namespace: bank}
spec:
  selector: {app: dns}
  ports: [{name: http, port: 80}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: legacy}
spec:
  selector: {matchLabels: {app: legacy}}
  template:
    metadata: {labels: {app: legacy, sidecar.istio.io/inject: "false"}}
    spec: {containers: [{name: main}]}
---
apiVersion: v1
kind: Service
metadata: {name: legacy}
spec:
  selector: {app: legacy}
  ports: [{name: http, port: 80}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: node-agent}
spec:
  selector: {matchLabels: {app: node-agent}}
  template:
    metadata: {labels: {app: node-agent}}
    spec: {hostNetwork: true, containers: [{name: main}]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: once}
spec:
  template:
    metadata: {labels: {}}
    spec: {containers: [{name: main}]}
---
# Unrelated databases with the default account are not peers.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: cache}
spec:
  selector: {matchLabels: {app: cache, metrics: "yes"}}
  template:
    metadata: {labels: {app: cache, metrics: "yes"}}
    spec: {containers: [{name: main}]}
---
apiVersion: v1
kind: Service
metadata: {name: cache}
spec:
  selector: {app: cache}
  ports: [{name: redis, port: 6379}]
---
# Its name is taken by another app.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: dns}
spec:
  selector: {matchLabels: {app: zones}}
  template:
    metadata: {labels: {app: zones}}
    spec: {containers: [{name: main}]}
---
apiVersion: v1
kind: Service
metadata: {name: metrics}
spec:
  selector: {metrics: "yes"}
  ports: [{name: http, port: 80}]
