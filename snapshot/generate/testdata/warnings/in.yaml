anchor: /v2/cluster-providers/edge/clusters/a
spec:
  network: net-a
  gateways:
    - name: eastwestgateway
      role: eastwest
      addresses: [192.0.2.10]
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - app: web
      clusters:
        - {clusterProvider: edge, cluster: a}
---
anchor: /v2/projects/shop/groups/prod/services/served-nowhere
spec:
  app: nowhere
  labels: {app: nowhere}
  serviceName: nowhere
  port: 80
  protocol: HTTP
---
anchor: /v2/projects/shop/groups/prod/services/called-from-nowhere
spec:
  app: web
  labels: {app: web}
  serviceName: web
  port: 80
  protocol: HTTP
---
anchor: /v2/projects/shop/groups/prod/services/called-from-nowhere/clients/nowhere
spec:
  app: nowhere
  labels: {app: nowhere}
  namespaces: []
  cidrs: []
---
anchor: /v2/projects/shop/groups/prod/istio-resources/for-no-cluster
spec:
  clusters:
    selector:
      matchLabels: {tier: none}
  resource:
    apiVersion: networking.istio.io/v1
    kind: DestinationRule
    metadata: {name: for-no-cluster}
    spec: {host: web.shop.svc.cluster.local}
---
anchor: /v2/projects/shop/groups/prod/istio-resources/doubtful
spec:
  clusters:
    clusters: [{clusterProvider: edge, cluster: a}]
  resource:
    apiVersion: networking.istio.io/v1
    kind: VirtualService
    metadata: {name: doubtful}
    spec:
      hosts: [web.shop.svc.cluster.local]
      http:
        - route: [{destination: {host: web.shop.svc.cluster.local}}]
        - route: [{destination: {host: other.shop.svc.cluster.local}}]
