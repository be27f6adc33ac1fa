{apiVersion: v1, kind: Pod, metadata: {name: web, labels: {app: web}}, spec: {serviceAccountName: web}}
---
{apiVersion: v1, kind: Pod, metadata: {name: cart, labels: {app: cart}}, spec: {serviceAccountName: cart}}
---
{apiVersion: v1, kind: Service, metadata: {name: cart}, spec: {selector: {app: cart}, ports: [{name: http, port: 80, targetPort: 8080}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: store, labels: {app: store}}, spec: {serviceAccountName: store}}
---
{apiVersion: v1, kind: Service, metadata: {name: store}, spec: {selector: {app: store}, ports: [{name: http, port: 80, targetPort: 8080}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: legacy, labels: {app: legacy}}, spec: {serviceAccountName: legacy}}
---
{apiVersion: v1, kind: Service, metadata: {name: legacy}, spec: {selector: {app: legacy}, ports: [{port: 80, targetPort: 8080}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: vault, labels: {app: vault}}, spec: {serviceAccountName: vault}}
---
{apiVersion: v1, kind: Service, metadata: {name: vault}, spec: {selector: {app: vault}, ports: [{name: http, port: 80, targetPort: 8080}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: news, labels: {app: news}}, spec: {serviceAccountName: news}}
---
{apiVersion: v1, kind: Service, metadata: {name: news}, spec: {selector: {app: news}, ports: [{name: http, port: 80, targetPort: 8080}]}}
---
# All rules can be converted.
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: cart}
spec:
  selector: {matchLabels: {app: cart}}
  rules:
  - from: [{source: {principals: [cluster.local/ns/shop/sa/web]}}]
    to: [{operation: {methods: [GET], paths: [/items/*]}}, {operation: {methods: [PUT, POST]}}]
  - from: [{source: {principals: [cluster.local/ns/shop/sa/cart, cluster.local/ns/shop/sa/job, cluster.local/ns/istio-system/sa/ingress]}}]
  - from: [{source: {namespaces: [monitoring]}}]
    to: [{operation: {ports: ["8080"]}}]
---
# Only the second rule can be converted, and the route adds no client.
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: store}
spec:
  selector: {matchLabels: {app: store}}
  rules:
  - from: [{source: {namespaces: [istio-system]}}]
    to: [{operation: {hosts: [public.example.com], methods: [GET]}}]
  - from: [{source: {principals: [cluster.local/ns/shop/sa/web]}}]
  - to: [{operation: {paths: [/health]}}]
---
{apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: store}, spec: {gateways: [in], http: [{route: [{destination: {host: store}}]}]}}
---
{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: store}, spec: {selector: {matchLabels: {app: store}}, portLevelMtls: {"9090": {mode: PERMISSIVE}}}}
---
# The port declares no protocol.
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: legacy}
spec:
  selector: {matchLabels: {app: legacy}}
  rules:
  - from: [{source: {principals: [cluster.local/ns/shop/sa/web]}}]
    to: [{operation: {methods: [GET]}}]
---
# A policy in the root namespace is converted, but never covered.
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: vault, namespace: istio-system}
spec:
  selector: {matchLabels: {app: vault}}
  rules:
  - from: [{source: {principals: [cluster.local/ns/shop/sa/web]}}]
---
# These pods have no Service.
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
---
# The remaining policies leave news unrestricted.
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: deny}
spec:
  selector: {matchLabels: {app: news}}
  action: DENY
  rules:
  - from: [{source: {principals: [cluster.local/ns/shop/sa/web]}}]
---
# A dry run.
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: trial, annotations: {istio.io/dry-run: "true"}}
spec:
  selector: {matchLabels: {app: news}}
---
# Another namespace.
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: news, namespace: bank}
spec:
  selector: {matchLabels: {app: news}}
---
# Meshwright's own.
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: mw-news, annotations: {meshwright.io/intents: service/shop/shop/news}}
spec:
  selector: {matchLabels: {app: news}}
