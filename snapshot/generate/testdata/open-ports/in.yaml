anchor: /v2/cluster-providers/edge/clusters/a
spec: {network: net-a, gateways: [{name: istio-ingressgateway, role: ingress, addresses: [203.0.113.10]}]}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  serviceAccounts: {web: web}
  placements:
    - {app: orders, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: web, clusters: [{clusterProvider: edge, cluster: a}]}
---
anchor: /v2/projects/shop/groups/prod/services/closed
spec: {app: orders, labels: {app: closed}, serviceName: closed, port: 80, protocol: HTTP, targetPort: 8080, openPorts: [9090, 9091]}
---
anchor: /v2/projects/shop/groups/prod/services/closed/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/admin
spec: {app: orders, labels: {app: closed}, serviceName: admin, port: 80, protocol: HTTP, targetPort: 9091, authorization: open}
---
anchor: /v2/projects/shop/groups/prod/services/unrestricted
spec: {app: orders, labels: {app: unrestricted}, serviceName: unrestricted, port: 80, protocol: HTTP, openPorts: [9090], authorization: open}
---
anchor: /v2/projects/shop/groups/prod/services/plain
spec: {app: orders, labels: {app: plain}, serviceName: plain, port: 80, protocol: HTTP, serviceMesh: none, openPorts: [9090]}
---
anchor: /v2/projects/shop/groups/prod/services/plain/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
