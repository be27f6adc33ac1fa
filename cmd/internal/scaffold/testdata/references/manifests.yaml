# Objects that name callers, or that change calls.
apiVersion: apps/v1
kind: Deployment
metadata: {name: operator}
spec:
  selector: {matchLabels: {app: operator}}
  template:
    metadata: {labels: {app: operator}}
    spec: {serviceAccountName: operator, containers: [{name: main, ports: [{name: metrics, containerPort: 8080}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: operator, labels: {app: operator}}
spec: {selector: {app: operator}, ports: [{name: https, port: 443, targetPort: 9443}, {name: http-metrics, port: 8080}]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: operator}
webhooks:
- {name: a.example.com, clientConfig: {service: {name: operator, namespace: shop}}}
- {name: b.example.com, clientConfig: {service: {name: web, namespace: elsewhere, port: 80}}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: tills.example.com}
spec: {conversion: {strategy: Webhook, webhook: {clientConfig: {service: {name: operator, namespace: shop, port: 443}}}}}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {name: operator, namespace: monitoring}
spec: {namespaceSelector: {matchNames: [shop]}, selector: {matchLabels: {app: operator}}, endpoints: [{port: http-metrics}]}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {name: unrelated, namespace: monitoring}
spec: {selector: {}, endpoints: [{port: http}]}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {name: pods}
spec: {selector: {}, podMetricsEndpoints: [{port: metrics}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: adapter}
spec:
  selector: {matchLabels: {app: adapter}}
  template:
    metadata: {labels: {app: adapter}}
    spec: {serviceAccountName: adapter, containers: [{name: main}]}
---
apiVersion: v1
kind: Service
metadata: {name: adapter, labels: {app: adapter}}
spec: {selector: {app: adapter}, ports: [{name: https, port: 6443}]}
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.metrics.example.com}
spec: {service: {name: adapter, namespace: shop, port: 6443}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {serviceAccountName: web, containers: [{name: main}]}
---
apiVersion: v1
kind: Service
metadata: {name: web, labels: {app: web}}
spec: {selector: {app: web}, ports: [{name: http, port: 80, targetPort: 8080}]}
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata: {name: public}
spec: {selector: {istio: ingressgateway}}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: public}
spec: {hosts: [shop.example.com], gateways: [public], http: [{match: [{uri: {prefix: /public}}], route: [{destination: {host: web}}]}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec: {ingressClassName: nginx, rules: [{http: {paths: [{path: /, backend: {service: {name: web, port: {number: 80}}}}]}}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec: {parentRefs: [{name: edge, namespace: gateways}], rules: [{backendRefs: [{name: web, port: 80}]}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: catalog}
spec:
  selector: {matchLabels: {app: catalog}}
  template:
    metadata: {labels: {app: catalog}}
    spec: {serviceAccountName: catalog, containers: [{name: main}]}
---
apiVersion: v1
kind: Service
metadata: {name: catalog, labels: {app: catalog}}
spec: {selector: {app: catalog}, ports: [{name: http, port: 8080}]}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: canary}
spec: {hosts: [catalog.shop.svc.cluster.local], http: [{route: [{destination: {host: catalog, subset: v1}}]}]}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: affinity}
spec: {host: catalog, trafficPolicy: {loadBalancer: {consistentHash: {httpHeaderName: x-user}}}}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: only-subsets}
spec: {host: web, subsets: [{name: v1, labels: {version: v1}}]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: catalog}
spec: {podSelector: {matchLabels: {app: catalog}}, ingress: [{from: [{podSelector: {matchLabels: {app: web}}}]}]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: admits-all}
spec: {podSelector: {}, ingress: [{}]}
---
apiVersion: networking.istio.io/v1
kind: Sidecar
metadata: {name: default}
spec: {egress: [{hosts: ["./*.svc.cluster.local"]}]}
---
# The chart has a gateway of its own.
apiVersion: apps/v1
kind: Deployment
metadata: {name: partner-gateway}
spec:
  selector: {matchLabels: {app: partner-gateway}}
  template:
    metadata: {labels: {app: partner-gateway}}
    spec: {serviceAccountName: partner-gateway, containers: [{name: main}]}
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata: {name: partners}
spec: {selector: {app: partner-gateway}}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: partners}
spec: {hosts: [partners.example.com], gateways: [shop/partners], http: [{route: [{destination: {host: catalog}}]}]}
