# One app in the namespace shop. The test replaces APP with its name.
apiVersion: v1
kind: ServiceAccount
metadata: { name: APP, namespace: shop }
---
apiVersion: v1
kind: Service
metadata: { name: APP, namespace: shop }
spec: { selector: { app: APP }, ports: [{ name: http, port: 8080, targetPort: web }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: APP, namespace: shop }
spec:
  selector: { matchLabels: { app: APP } }
  template:
    metadata:
      labels: { app: APP, part-of: shop }
    spec:
      serviceAccountName: APP
      containers:
        - name: app
          image: localhost/app:1
          args: [serve, /sockets/APP]
          ports: [{ name: web, containerPort: 8080 }]
          startupProbe: { httpGet: { port: web }, periodSeconds: 1, failureThreshold: 240 }
          # The pod keeps serving until its callers have learned that it is terminating.
          lifecycle: { preStop: { sleep: { seconds: 10 } } }
          resources: { requests: { cpu: 20m } }
          volumeMounts: [{ name: sockets, mountPath: /sockets }]
      volumes: [{ name: sockets, hostPath: { path: /var/lib/sockets, type: DirectoryOrCreate } }]
