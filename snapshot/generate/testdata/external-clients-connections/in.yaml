# Gateways check the addresses of connections: by the port of their pods, or by the server name. The
# record lacks that port for the cache, which therefore is not exposed.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {gateways: [{name: in, role: ingress, namespace: edge, addresses: [198.51.100.1], tcpPorts: [{port: 5432, targetPort: 15432}]}]}
---
anchor: /v2/projects/shop/groups/prod
spec: {namespace: shop, placements: [{app: web, clusters: [{clusterProvider: edge, cluster: a}]}]}
---
anchor: /v2/projects/shop/groups/prod/services/db
spec: {app: web, labels: {app: db}, serviceName: db, port: 5432, protocol: TCP, externalSupport: true, externalName: db.example.com}
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/office
spec: {app: office, labels: {app: office}, namespaces: [], cidrs: [203.0.113.0/24]}
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/guests
spec: {app: guests, labels: {app: guests}, namespaces: [], cidrs: [203.0.113.128/25]}
---
anchor: /v2/projects/shop/groups/prod/services/db/clients/guests/access-points/none
spec: {action: DENY, url: ["*"], access: ["*"]}
---
anchor: /v2/projects/shop/groups/prod/services/vault
spec: {app: web, labels: {app: vault}, serviceName: vault, port: 8443, protocol: TLS, externalSupport: true, externalName: vault.example.com}
---
anchor: /v2/projects/shop/groups/prod/services/vault/clients/office
spec: {app: office, labels: {app: office}, namespaces: [], cidrs: [203.0.113.0/24]}
---
anchor: /v2/projects/shop/groups/prod/services/cache
spec: {app: web, labels: {app: cache}, serviceName: cache, port: 6379, protocol: REDIS, externalSupport: true, externalName: cache.example.com}
---
anchor: /v2/projects/shop/groups/prod/services/cache/clients/office
spec: {app: office, labels: {app: office}, namespaces: [], cidrs: [203.0.113.0/24]}
