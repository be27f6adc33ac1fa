# Audited services get dry-run policies, an access log, and no PeerAuthentication.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {gateways: [{name: ingress, role: ingress, addresses: [203.0.113.1]}]}
---
anchor: /v2/projects/shop/groups/prod
spec: {namespace: shop, placements: [{app: server, clusters: [{clusterProvider: edge, cluster: a}]}, {app: web, clusters: [{clusterProvider: edge, cluster: a}]}]}
---
anchor: /v2/projects/shop/groups/prod/services/cart
spec: {app: server, labels: {app: cart}, serviceName: cart, port: 80, targetPort: 80, protocol: HTTP, authorization: audit, openPorts: [9090], externalSupport: true, externalName: cart.example.com}
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/web
spec: {app: web, labels: {app: web}, serviceAccount: web, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/web/access-points/read
spec: {action: ALLOW, url: ["/items/*"], access: [GET]}
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/ops
spec: {app: web, labels: {app: ops}, serviceAccount: ops, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/ops/access-points/keep
spec: {action: DENY, url: ["*"], access: [DELETE]}
---
anchor: /v2/projects/shop/groups/prod/services/cart/clients/partner
spec: {app: partner, labels: {app: partner}, namespaces: [], cidrs: [198.51.100.0/24]}
---
# The other service of these pods stays closed, and is not audited.
anchor: /v2/projects/shop/groups/prod/services/db
spec: {app: server, labels: {app: db}, serviceName: db, port: 5432, targetPort: 5432, protocol: TCP, authorization: audit}
---
anchor: /v2/projects/shop/groups/prod/services/db-admin
spec: {app: server, labels: {app: db}, serviceName: db-admin, port: 80, targetPort: 80, protocol: HTTP}
---
# Only a sidecar can audit.
anchor: /v2/projects/shop/groups/prod/services/bare
spec: {app: server, labels: {app: bare}, serviceName: bare, port: 80, targetPort: 80, protocol: HTTP, authorization: audit, management: {sidecarProxy: "no"}}
