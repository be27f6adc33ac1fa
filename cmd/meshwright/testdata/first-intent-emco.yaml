# The first Service of README.md, as the objects of EMCO's API.
anchor: /v2/projects/shop/composite-apps/default/v1/deployment-intent-groups/prod/traffic-group-intents/default/inbound-intents/orders
spec: {app: catalog, appLabel: app=catalog, serviceName: orders, port: 9090, targetPort: 9090, protocol: HTTP}
---
anchor: /v2/projects/shop/composite-apps/default/v1/deployment-intent-groups/prod/traffic-group-intents/default/inbound-intents/orders/clients/frontend
spec: {app: frontend, appLabel: app=frontend, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/composite-apps/default/v1/deployment-intent-groups/prod/traffic-group-intents/default/inbound-intents/orders/clients/frontend/access-points/allow-get
spec: {action: ALLOW, access: [GET], url: [/orders]}
---
anchor: /v2/projects/shop/composite-apps/default/v1/deployment-intent-groups/prod/traffic-group-intents/default/inbound-intents/orders/clients/frontend/access-points/allow-post
spec: {action: ALLOW, access: [POST], url: [/orders]}
