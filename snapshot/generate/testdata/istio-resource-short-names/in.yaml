anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec: {clusterDomain: k8s.local}
---
anchor: /v2/projects/shop/groups/prod
spec: {namespace: shop}
---
anchor: /v2/projects/shop/groups/prod/istio-resources/rule
spec:
  clusters: {clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}]}
  resource:
    apiVersion: networking.istio.io/v1
    kind: DestinationRule
    metadata: {name: reviews}
    spec: {host: reviews}
---
anchor: /v2/projects/shop/groups/prod/istio-resources/routes
spec:
  clusters: {clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}]}
  resource:
    apiVersion: networking.istio.io/v1
    kind: VirtualService
    metadata: {name: reviews, namespace: web}
    spec:
      hosts: [reviews, ratings.shop, "2001:db8::1"]
      http:
        - route: [{destination: {host: reviews}}]
          mirror: {host: copies}
        - route: [{destination: {host: reviews}}]
          mirrors: [{destination: {host: copies}, percentage: {value: 1}}]
      tls:
        - match: [{sniHosts: [ratings.shop]}]
          route: [{destination: {host: reviews}}]
      tcp:
        - route: [{destination: {host: reviews.shop.svc.cluster.local}}]
