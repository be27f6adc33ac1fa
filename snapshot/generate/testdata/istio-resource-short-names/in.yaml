apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec: {clusterDomain: k8s.local}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: rule, project: shop, group: prod}
spec:
  clusters: [a, b]
  resource:
    apiVersion: networking.istio.io/v1
    kind: DestinationRule
    metadata: {name: reviews}
    spec: {host: reviews}
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: routes, project: shop, group: prod}
spec:
  clusters: [a, b]
  resource:
    apiVersion: networking.istio.io/v1
    kind: VirtualService
    metadata: {name: reviews, namespace: web}
    spec:
      hosts: [reviews, ratings.shop, "2001:db8::1"]
      http:
      - {route: [{destination: {host: reviews}}], mirror: {host: copies}}
      - {route: [{destination: {host: reviews}}], mirrors: [{destination: {host: copies}, percentage: {value: 1}}]}
      tls: [{match: [{sniHosts: [ratings.shop]}], route: [{destination: {host: reviews}}]}]
      tcp: [{route: [{destination: {host: reviews.shop.svc.cluster.local}}]}]
