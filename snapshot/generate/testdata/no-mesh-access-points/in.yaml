anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: shop
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: web
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: admin
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: report
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: guest
      clusters: [{clusterProvider: edge, cluster: a}]
    - app: blind
      clusters: [{clusterProvider: edge, cluster: a}]
---
anchor: /v2/projects/shop/groups/prod/services/shop
spec:
  app: shop
  labels: {app: shop}
  serviceName: shop
  port: 80
  protocol: HTTP
  targetPort: 8080
  ports: [{name: admin, port: 81, protocol: HTTP}, {name: metrics, port: 82, protocol: HTTP}]
  serviceMesh: none
---
anchor: /v2/projects/shop/groups/prod/services/shop/clients/admin
spec: {app: admin, labels: {app: admin}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/shop/clients/blind
spec: {app: blind, labels: {app: blind}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/shop/clients/guest
spec: {app: guest, labels: {app: guest}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/shop/clients/report
spec: {app: report, labels: {app: report}, namespaces: [office], cidrs: [10.1.0.0/16]}
---
anchor: /v2/projects/shop/groups/prod/services/shop/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: [10.0.0.0/8]}
---
anchor: /v2/projects/shop/groups/prod/services/shop/clients/admin/access-points/all
spec: {action: ALLOW, url: ["*"], access: ["*"]}
---
anchor: /v2/projects/shop/groups/prod/services/shop/clients/blind/access-points/pages
spec: {action: ALLOW, url: ["/pages/*"], access: [GET]}
---
anchor: /v2/projects/shop/groups/prod/services/shop/clients/report/access-points/no-admin
spec: {action: DENY, url: ["*"], access: ["*"], ports: [81]}
---
anchor: /v2/projects/shop/groups/prod/services/shop/clients/web/access-points/pages
spec: {action: ALLOW, url: ["/pages/*"], access: [GET], ports: [80]}
---
anchor: /v2/projects/shop/groups/prod/services/shop/clients/web/access-points/rest
spec: {action: ALLOW, url: ["*"], access: ["*"], ports: [81, 82, 9999]}
---
anchor: /v2/projects/shop/groups/prod/services/shop/clients/web/access-points/no-metrics
spec: {action: DENY, url: ["/metrics"], access: ["*"], ports: [82]}
