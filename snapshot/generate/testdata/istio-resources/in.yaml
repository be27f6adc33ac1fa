anchor: /v2/cluster-providers/edge/clusters/a
metadata:
  labels: {tier: gold}
spec:
  istio: {revision: canary}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec: {}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: web
      clusters:
        - {clusterProvider: edge, cluster: b}
---
anchor: /v2/projects/shop/groups/prod/istio-resources/split
spec:
  clusters: {selector: {matchLabels: {tier: gold}}, clusters: [{clusterProvider: edge, cluster: b}]}
  resource:
    apiVersion: networking.istio.io/v1beta1
    kind: VirtualService
    metadata:
      name: split
      labels: {team: web, app.kubernetes.io/managed-by: someone}
      annotations: {note: mine}
    spec:
      hosts: [reviews.example.com]
      http:
        - timeout: 1.5s
          route:
            - {destination: {host: v1.example.com}, weight: 75}
            - {destination: {host: v2.example.com}, weight: 25}
---
anchor: /v2/projects/shop/groups/prod/istio-resources/limits
spec:
  clusters: {clusters: [{clusterProvider: edge, cluster: b}]}
  resource:
    apiVersion: networking.istio.io/v1
    kind: Sidecar
    metadata: {name: default, namespace: web}
    spec:
      egress: [{hosts: ["./*"]}]
---
anchor: /v2/projects/shop/groups/prod/istio-resources/route
spec:
  clusters: {clusters: [{clusterProvider: edge, cluster: b}]}
  resource:
    apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata: {name: route}
    spec:
      parentRefs: [{name: public, namespace: ingress}]
      rules: [{backendRefs: [{name: web, port: 80}]}]
---
anchor: /v2/projects/shop/groups/prod/istio-resources/app
spec:
  clusters: {clusters: [{clusterProvider: edge, cluster: b}]}
  resource:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: app}
    spec: {}
---
anchor: /v2/projects/shop/groups/prod/istio-resources/old-route
spec:
  clusters: {clusters: [{clusterProvider: edge, cluster: b}]}
  resource:
    apiVersion: gateway.networking.k8s.io/v1alpha2
    kind: TLSRoute
    metadata: {name: old-route}
    spec:
      parentRefs: [{name: public, namespace: ingress}]
      hostnames: [tls.example.com]
      rules: [{backendRefs: [{name: web, port: 8443}]}]
