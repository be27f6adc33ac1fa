# Callers outside the mesh are clients. Only the office may call api. Everybody needs a token for
# orders, except on /health. The pods of legacy can't check addresses, so the gateway refuses all.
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
anchor: /v2/projects/shop/groups/prod/services/api/clients/office/access-points/no-admin
spec: {action: DENY, url: [/admin], access: ["*"]}
---
anchor: /v2/projects/shop/groups/prod/services/orders
spec: {app: web, labels: {app: orders}, serviceName: orders, port: 8080, protocol: HTTP, externalSupport: true, externalName: orders.example.com, jwt: [{issuer: "https://id.example", jwksUri: "https://id.example/keys"}]}
---
anchor: /v2/projects/shop/groups/prod/services/orders/clients/public
spec: {app: public, labels: {app: public}, namespaces: [], cidrs: [0.0.0.0/0, "::/0"]}
---
anchor: /v2/projects/shop/groups/prod/services/orders/clients/public/access-points/health
spec: {action: ALLOW, url: [/health], access: [GET]}
---
anchor: /v2/projects/shop/groups/prod/services/orders/clients/public/access-points/users
spec: {action: ALLOW, url: ["*"], access: ["*"], users: [{issuer: "https://id.example"}]}
---
anchor: /v2/projects/shop/groups/prod/services/legacy
spec: {app: web, labels: {app: legacy}, serviceName: legacy, port: 8080, protocol: HTTP, externalSupport: true, externalName: legacy.example.com, management: {sidecarProxy: "no"}}
---
anchor: /v2/projects/shop/groups/prod/services/legacy/clients/office
spec: {app: office, labels: {app: office}, namespaces: [], cidrs: [203.0.113.0/24]}
