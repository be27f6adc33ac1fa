# The access of a client overrides the default that follows from its access points.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {gateways: [{name: ingress, role: ingress, addresses: [203.0.113.1]}]}
---
anchor: /v2/projects/shop/groups/prod
spec: {namespace: shop, placements: [{app: server, clusters: [{clusterProvider: edge, cluster: a}]}, {app: web, clusters: [{clusterProvider: edge, cluster: a}]}]}
---
# No client has cidrs, so nobody outside the mesh may call.
anchor: /v2/projects/shop/groups/prod/services/cart
spec: {app: server, labels: {app: cart}, serviceName: cart, port: 80, targetPort: 80, protocol: HTTP, externalSupport: true, externalName: cart.example.com, external: {clientsOnly: true}}
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/nothing
spec: {app: web, labels: {app: nothing}, serviceAccount: nothing, namespaces: [], cidrs: [], access: listed}
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/everything
spec: {app: web, labels: {app: everything}, serviceAccount: everything, namespaces: [], cidrs: [], access: all}
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/everything/access-points/read
spec: {action: ALLOW, url: ["/items/*"], access: [GET]}
