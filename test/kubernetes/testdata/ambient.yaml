# The intents of TestAmbientMigration. The app "any" has no service account, so it stands for its whole
# namespace, the waypoint included.
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main
metadata: {name: main}
spec: {}
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/catalog
metadata: {name: catalog}
spec: {app: server, appLabel: app=catalog, serviceName: catalog, port: 80, targetPort: 8080, protocol: HTTP, externalSupport: true, externalName: catalog.example.com, trafficPolicy: {loadBalancing: {type: RANDOM}}}
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/catalog/routing-rules/canary
metadata: {name: canary}
spec: {match: [{path: {prefix: /items/new}}], split: [{weight: 100, version: {labels: {version: v2}}}]}
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/catalog/clients/near
metadata: {name: near}
spec: {app: near, appLabel: app=near, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/catalog/clients/near/access-points/admin
metadata: {name: admin}
spec: {action: DENY, url: [/admin], access: ['*']}
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/catalog/clients/reader
metadata: {name: reader}
spec: {app: reader, appLabel: app=reader, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/catalog/clients/reader/access-points/read
metadata: {name: read}
spec: {action: ALLOW, url: ['/items/*'], access: [GET], ports: [80]}
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/db
metadata: {name: db}
spec: {app: server, appLabel: app=db, serviceName: db, port: 5432, protocol: TCP}
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/db/clients/near
metadata: {name: near}
spec: {app: near, appLabel: app=near, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/orders
metadata: {name: orders}
spec: {app: server, appLabel: app=orders, serviceName: orders, port: 80, targetPort: 8080, protocol: HTTP, externalSupport: true, externalName: orders.example.com,
  jwt: [{issuer: id.example.com, jwks: '{"keys":[{"kty":"OKP","crv":"Ed25519","x":"g1wR6lrnuhhnj8hpMnt19TwWPh6kNdVezHuGHDvdvDg"}]}'}]}
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/orders/clients/any
metadata: {name: any}
spec: {app: any, appLabel: app=any, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/orders/clients/any/access-points/ann
metadata: {name: ann}
spec: {action: ALLOW, url: ['*'], access: ['*'], users: [{issuer: id.example.com, subjects: [ann]}]}
---
anchor: /v2/projects/shop/composite-apps/store/v1/deployment-intent-groups/prod/traffic-group-intents/main/inbound-intents/orders/clients/any/access-points/keep
metadata: {name: keep}
spec: {action: DENY, url: ['*'], access: [DELETE]}
