# The services of www share a Gateway of the Gateway API. One service of help has a rule that the API
# can't express, so both get Istio's objects.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {gateways: [{name: in, role: ingress, namespace: edge, addresses: [198.51.100.1]}], dns: {provider: external-dns}}
---
anchor: /v2/projects/shop/groups/prod
spec: {namespace: shop, gatewayApi: true, placements: [{app: web, clusters: [{clusterProvider: edge, cluster: a}]}]}
---
anchor: /v2/projects/shop/groups/prod/services/api
spec: {app: web, labels: {app: api}, serviceName: api, port: 8080, protocol: HTTP, externalSupport: true, externalName: www.example.com, external: {pathPrefix: /api, httpsRedirect: true, externalCerts: {credentialName: star}}}
---
anchor: /v2/projects/shop/groups/prod/services/pages
spec: {app: web, labels: {app: pages}, serviceName: pages, port: 8080, protocol: HTTP, externalSupport: true, externalName: www.example.com, external: {httpsRedirect: true, externalCerts: {credentialName: star}}}
---
anchor: /v2/projects/shop/groups/prod/services/pages/routes/beta
spec: {match: [{headers: {x-beta: {exact: "yes"}}}], headers: {request: {set: {x-tier: beta}}}}
---
anchor: /v2/projects/shop/groups/prod/services/stores
spec: {app: web, labels: {app: stores}, serviceName: stores, port: 8080, protocol: HTTP, externalSupport: true, externalName: "*.stores.example.com"}
---
anchor: /v2/projects/shop/groups/prod/services/help
spec: {app: web, labels: {app: help}, serviceName: help, port: 8080, protocol: HTTP, externalSupport: true, externalName: help.example.com}
---
anchor: /v2/projects/shop/groups/prod/services/search
spec: {app: web, labels: {app: search}, serviceName: search, port: 8080, protocol: HTTP, externalSupport: true, externalName: help.example.com, external: {pathPrefix: /search}}
---
anchor: /v2/projects/shop/groups/prod/services/search/routes/retry
spec: {retries: {attempts: 2}}
