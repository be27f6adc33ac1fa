# The Services may map the ports that have no targetPort.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {network: net-a, gateways: [{name: istio-ingressgateway, role: ingress, addresses: [203.0.113.10]}]}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  serviceAccounts: {web: web}
  placements:
    - {app: orders, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: web, clusters: [{clusterProvider: edge, cluster: a}]}
---
anchor: /v2/projects/shop/groups/prod/services/single
spec: {app: orders, labels: {app: single}, serviceName: single, port: 80, protocol: HTTP, externalSupport: true, externalName: single.example.com}
---
anchor: /v2/projects/shop/groups/prod/services/single/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/single/clients/web/access-points/no-delete
spec: {action: DENY, url: ['*'], access: [DELETE], ports: [80]}
---
anchor: /v2/projects/shop/groups/prod/services/several
spec: {app: orders, labels: {app: several}, serviceName: several, port: 80, protocol: HTTP, ports: [{port: 81, protocol: HTTP, targetPort: 8081}, {port: 82, protocol: TCP}]}
---
anchor: /v2/projects/shop/groups/prod/services/several/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/several/clients/web/access-points/no-delete
spec: {action: DENY, url: ['*'], access: [DELETE], ports: [80]}
---
anchor: /v2/projects/shop/groups/prod/services/several/clients/web/access-points/no-admin
spec: {action: DENY, url: [/admin], access: ['*']}
---
anchor: /v2/projects/shop/groups/prod/services/several/clients/web/access-points/feed
spec: {action: ALLOW, url: ['*'], access: ['*'], ports: [82]}
---
anchor: /v2/projects/shop/groups/prod/services/plain
spec: {app: orders, labels: {app: plain}, serviceName: plain, port: 80, protocol: HTTP, management: {sidecarProxy: 'no'}}
---
anchor: /v2/projects/shop/groups/prod/services/plain/clients/web
spec: {app: web, labels: {app: web}, namespaces: [], cidrs: []}
