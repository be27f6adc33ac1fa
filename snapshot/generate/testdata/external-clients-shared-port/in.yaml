# Two intents expose the same port of the pods, and one limits its callers. The other one must not
# be a way around that.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {gateways: [{name: in, role: ingress, namespace: edge, addresses: [198.51.100.1]}]}
---
anchor: /v2/projects/shop/groups/prod
spec: {namespace: shop, placements: [{app: web, clusters: [{clusterProvider: edge, cluster: a}]}]}
---
anchor: /v2/projects/shop/groups/prod/services/api
spec: {app: web, labels: {app: api}, serviceName: api, port: 8080, protocol: HTTP, externalSupport: true, externalName: api.example.com}
---
anchor: /v2/projects/shop/groups/prod/services/api/clients/office
spec: {app: office, labels: {app: office}, namespaces: [], cidrs: [203.0.113.0/24]}
---
anchor: /v2/projects/shop/groups/prod/services/api-public
spec: {app: web, labels: {app: api}, serviceName: api, port: 8080, protocol: HTTP, externalSupport: true, externalName: public.example.com}
