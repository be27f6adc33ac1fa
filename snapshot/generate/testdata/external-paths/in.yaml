# Services divide a host by path, and plain HTTP is redirected. The cart runs on another cluster.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {gateways: [{name: in, role: ingress, namespace: edge, addresses: [198.51.100.1], ports: {https: 8443}}], dns: {provider: external-dns}}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec: {gateways: [{name: in, role: ingress, namespace: edge, addresses: [198.51.100.2]}], dns: {provider: external-dns}}
---
anchor: /v2/projects/shop/groups/prod
spec: {namespace: shop, placements: [{app: web, clusters: [{clusterProvider: edge, cluster: a}]}, {app: cart, clusters: [{clusterProvider: edge, cluster: b}]}]}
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
anchor: /v2/projects/shop/groups/prod/services/cart
spec: {app: cart, labels: {app: cart}, serviceName: cart, port: 8080, protocol: HTTP, externalSupport: true, externalName: www.example.com, external: {pathPrefix: /api/cart, httpsRedirect: true, externalCerts: {credentialName: star}}}
