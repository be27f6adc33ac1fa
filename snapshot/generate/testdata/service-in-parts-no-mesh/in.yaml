anchor: /v2/cluster-providers/edge/clusters/a
spec:
  network: net-a
  region: eu
  zone: eu-1
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.10]}
    - {name: istio-ingressgateway, role: ingress, namespace: istio-ingress, addresses: [203.0.113.10]}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec:
  network: net-b
  region: us
  zone: us-1
  gateways:
    - {name: eastwestgateway, role: eastwest, addresses: [192.0.2.20]}
---
anchor: /v2/projects/shop/groups/prod
spec:
  namespace: shop
  placements:
    - {app: dns, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: front, clusters: [{clusterProvider: edge, cluster: b}]}
    - {app: job, clusters: [{clusterProvider: edge, cluster: a}]}
---
anchor: /v2/projects/shop/groups/prod/services/tcp
spec:
  app: dns
  labels: {app: dns}
  serviceName: dns
  port: 53
  protocol: TCP
  targetPort: 5353
  serviceMesh: none
---
anchor: /v2/projects/shop/groups/prod/services/udp
spec:
  app: dns
  labels: {app: dns}
  serviceName: dns
  port: 53
  protocol: UDP
  targetPort: 5353
  serviceMesh: none
---
anchor: /v2/projects/shop/groups/prod/services/tcp/clients/front
spec: {app: front, labels: {app: front}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/udp/clients/job
spec: {app: job, labels: {app: job}, namespaces: [], cidrs: []}
