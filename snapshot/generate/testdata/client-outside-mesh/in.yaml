# A client outside the mesh is recognized only by its addresses. Workloads in the
# namespace of its group are not this client.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec: {namespace: shop, placements: [{app: web, clusters: [{clusterProvider: edge, cluster: a}]}]}
---
anchor: /v2/projects/shop/groups/prod/services/plain
spec: {app: web, labels: {app: plain}, serviceName: plain, port: 80, protocol: HTTP, management: {tlsType: NONE}, authorization: clients}
---
anchor: /v2/projects/shop/groups/prod/services/plain/clients/legacy
spec: {app: vm, labels: {app: vm}, namespaces: [], cidrs: [10.1.0.0/16]}
---
anchor: /v2/projects/shop/groups/prod/services/web
spec: {app: web, labels: {app: web}, serviceName: web, port: 80, protocol: HTTP, authorization: clients}
---
anchor: /v2/projects/shop/groups/prod/services/web/clients/legacy
spec: {app: vm, labels: {app: vm}, namespaces: [], cidrs: [10.1.0.0/16]}
