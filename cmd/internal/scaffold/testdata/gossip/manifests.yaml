# One Service selects two components that also have Services of their own.
apiVersion: apps/v1
kind: Deployment
metadata: {name: reader}
spec:
  template:
    metadata: {labels: {component: reader, part-of: ring}}
    spec: {containers: [{name: main, ports: [{name: web, containerPort: 3100}]}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: writer}
spec:
  template:
    metadata: {labels: {component: writer, part-of: ring}}
    spec: {containers: [{name: main, ports: [{name: web, containerPort: 3100}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: ring}
spec: {clusterIP: None, selector: {part-of: ring}, ports: [{name: tcp, port: 7946}]}
---
# The exporter that would have the container port "metrics" is turned off.
apiVersion: v1
kind: Service
metadata: {name: reader}
spec: {selector: {component: reader}, ports: [{name: http, port: 3100}, {name: http-metrics, port: 9150, targetPort: metrics}]}
---
apiVersion: v1
kind: Service
metadata: {name: writer, labels: {scrape: "true"}}
spec: {selector: {component: writer}, ports: [{name: http, port: 3100}]}
---
# The monitor names the container's port, which the Service doesn't.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {name: writer}
spec: {selector: {matchLabels: {scrape: "true"}}, endpoints: [{targetPort: web}]}
