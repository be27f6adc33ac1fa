apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a, labels: {tier: gold}}
spec: {istio: {revision: canary}}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  placements: [{apps: [web], clusters: [b]}]
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: split, project: shop, group: prod}
spec:
  clusters: [b]
  selector: {tier: gold}
  resource:
    apiVersion: networking.istio.io/v1beta1
    kind: VirtualService
    metadata: {name: split, labels: {team: web, app.kubernetes.io/managed-by: someone}, annotations: {note: mine}}
    spec:
      hosts: [reviews.example.com]
      http:
      - timeout: 1.5s
        route: [{destination: {host: v1.example.com}, weight: 75}, {destination: {host: v2.example.com}, weight: 25}]
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: limits, project: shop, group: prod}
spec:
  clusters: [b]
  resource:
    apiVersion: networking.istio.io/v1
    kind: Sidecar
    metadata: {name: default, namespace: web}
    spec: {egress: [{hosts: ["./*"]}]}
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: route, project: shop, group: prod}
spec:
  clusters: [b]
  resource:
    apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata: {name: route}
    spec: {parentRefs: [{name: public, namespace: ingress}], rules: [{backendRefs: [{name: web, port: 80}]}]}
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: app, project: shop, group: prod}
spec: {clusters: [b], resource: {apiVersion: apps/v1, kind: Deployment, metadata: {name: app}, spec: {}}}
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: old-route, project: shop, group: prod}
spec:
  clusters: [b]
  resource:
    apiVersion: gateway.networking.k8s.io/v1alpha2
    kind: TLSRoute
    metadata: {name: old-route}
    spec:
      parentRefs: [{name: public, namespace: ingress}]
      hostnames: [tls.example.com]
      rules: [{backendRefs: [{name: web, port: 8443}]}]
