# Two services have the same pods and differ in mutual TLS. Each keeps its mode on its
# own ports.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: web
      clusters: [{clusterProvider: edge, cluster: a}]
---
anchor: /v2/projects/shop/groups/prod/services/web
spec: {app: web, labels: {app: web}, serviceName: web, port: 80, targetPort: 8080, protocol: HTTP}
---
anchor: /v2/projects/shop/groups/prod/services/probe
spec:
  app: web
  labels: {app: web}
  serviceName: probe
  port: 9000
  protocol: TCP
  ports: [{port: 81, protocol: HTTP, targetPort: 8080}]
  management: {tlsType: NONE}
---
anchor: /v2/projects/shop/groups/prod/services/old
spec: {app: web, labels: {app: web}, serviceName: old, port: 7000, protocol: TCP, serviceMesh: none}
