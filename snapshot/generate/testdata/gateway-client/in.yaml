# A client with ingressGateway gets a policy and no route. It must not lift another service's limit on outside callers.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {gateways: [{name: in, role: ingress, namespace: edge, addresses: [198.51.100.1]}]}
---
anchor: /v2/cluster-providers/edge/clusters/no-gateway
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec: {namespace: shop, placements: [{app: web, clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: no-gateway}]}]}
---
anchor: /v2/projects/shop/groups/prod/services/site
spec: {app: web, labels: {app: site}, serviceName: site, port: 80, targetPort: 8080, protocol: HTTP}
---
anchor: /v2/projects/shop/groups/prod/services/site/clients/gateway
spec: {app: "", ingressGateway: true, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/plain
spec: {app: web, labels: {app: plain}, serviceName: plain, port: 80, targetPort: 8080, protocol: HTTP, management: {sidecarProxy: "no"}}
---
anchor: /v2/projects/shop/groups/prod/services/plain/clients/gateway
spec: {app: "", ingressGateway: true, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/api
spec: {app: web, labels: {app: api}, serviceName: api, port: 8080, protocol: HTTP, externalSupport: true, externalName: api.example.com, external: {clientsOnly: true}}
---
anchor: /v2/projects/shop/groups/prod/services/api-own
spec: {app: web, labels: {app: api}, serviceName: api-own, port: 8080, protocol: HTTP}
---
anchor: /v2/projects/shop/groups/prod/services/api-own/clients/gateway
spec: {app: "", ingressGateway: true, namespaces: [], cidrs: []}
