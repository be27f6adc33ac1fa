# Services and clients use all labels of their apps. The app batch has none, so neither the route nor the
# NetworkPolicy selects it. The service all overrides the labels of its app with one that selects more pods.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  appLabels:
    api: {name: api, release: a}
    db: {name: db, release: a}
    web: {name: web, release: a}
  serviceAccounts: {api: api, batch: batch, db: db, web: web}
  placements:
    - {app: api, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: batch, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: db, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: web, clusters: [{clusterProvider: edge, cluster: a}]}
---
anchor: /v2/projects/shop/groups/prod/services/api
spec: {app: api, serviceName: api, port: 80, protocol: HTTP}
---
anchor: /v2/projects/shop/groups/prod/services/api/clients/batch
spec: {app: batch}
---
anchor: /v2/projects/shop/groups/prod/services/api/clients/web
spec: {app: web}
---
anchor: /v2/projects/shop/groups/prod/services/api/routes/patient
spec: {match: [{clients: [batch, web]}], timeout: 30s}
---
anchor: /v2/projects/shop/groups/prod/services/all
spec: {app: api, labels: {name: api}, serviceName: all, port: 81, protocol: TCP, authorization: open}
---
anchor: /v2/projects/shop/groups/prod/services/db
spec: {app: db, serviceName: db, port: 5432, protocol: TCP, serviceMesh: none}
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/batch
spec: {app: batch}
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/web
spec: {app: web}
