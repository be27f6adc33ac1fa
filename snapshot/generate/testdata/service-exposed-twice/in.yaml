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
    - {app: cart, clusters: [{clusterProvider: edge, cluster: a}]}
    - {app: front, clusters: [{clusterProvider: edge, cluster: b}]}
---
anchor: /v2/projects/shop/groups/prod/services/mesh
spec:
  app: cart
  labels: {app: cart}
  serviceName: cart
  port: 8000
  protocol: HTTP
  externalSupport: true
  externalName: cart.example.com
  management: {sidecarProxy: "yes", tlsType: MUTUAL}
  external:
    externalCerts:
      serviceCertificate: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJORENCNTZBREFnRUNBaFIxU0tsY29VR09QdSs3MmYvVGUwRlJhaUxPZURBRkJnTXJaWEF3RHpFTk1Bc0cKQTFVRUF3d0VkR1Z6ZERBZ0Z3MHlOakV4TWpFeU1qQXhNak5hR0E4eU1USTJNVEF5T0RJeU1ERXlNMW93RHpFTgpNQXNHQTFVRUF3d0VkR1Z6ZERBcU1BVUdBeXRsY0FNaEFHNnJyTWZtbWJmeUZURGxPNzJTai80WmErK2xlQ1dmClRsYWdIcUpWaVdFMG8xTXdVVEFkQmdOVkhRNEVGZ1FVRUdNTmxxd1A3Nlo3UEgwa3czcDNWZmZFQVNNd0h3WUQKVlIwakJCZ3dGb0FVRUdNTmxxd1A3Nlo3UEgwa3czcDNWZmZFQVNNd0R3WURWUjBUQVFIL0JBVXdBd0VCL3pBRgpCZ01yWlhBRFFRRGFOUDBicW9OYjMrVHZ2Z1lONVNYclFSeTMrcXk4SHZkbnZqcXNRVmN1NStUOEwrT3FISTRUCkttM0oyTGZTUytlek5oQmVXbEVYQ3IwM2d5VDNmc1lJCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
      servicePrivateKey: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1DNENBUUF3QlFZREsyVndCQ0lFSVBiVEFtWHdNOStMdDZDYU0rZzFyRU91bktxOUZDb0czTlZhZDhIbEQwQ24KLS0tLS1FTkQgUFJJVkFURSBLRVktLS0tLQo=
      caCertificate: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJORENCNTZBREFnRUNBaFIxU0tsY29VR09QdSs3MmYvVGUwRlJhaUxPZURBRkJnTXJaWEF3RHpFTk1Bc0cKQTFVRUF3d0VkR1Z6ZERBZ0Z3MHlOakV4TWpFeU1qQXhNak5hR0E4eU1USTJNVEF5T0RJeU1ERXlNMW93RHpFTgpNQXNHQTFVRUF3d0VkR1Z6ZERBcU1BVUdBeXRsY0FNaEFHNnJyTWZtbWJmeUZURGxPNzJTai80WmErK2xlQ1dmClRsYWdIcUpWaVdFMG8xTXdVVEFkQmdOVkhRNEVGZ1FVRUdNTmxxd1A3Nlo3UEgwa3czcDNWZmZFQVNNd0h3WUQKVlIwakJCZ3dGb0FVRUdNTmxxd1A3Nlo3UEgwa3czcDNWZmZFQVNNd0R3WURWUjBUQVFIL0JBVXdBd0VCL3pBRgpCZ01yWlhBRFFRRGFOUDBicW9OYjMrVHZ2Z1lONVNYclFSeTMrcXk4SHZkbnZqcXNRVmN1NStUOEwrT3FISTRUCkttM0oyTGZTUytlek5oQmVXbEVYQ3IwM2d5VDNmc1lJCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
---
anchor: /v2/projects/shop/groups/prod/services/plain
spec:
  app: cart
  labels: {app: cart}
  serviceName: cart
  port: 8000
  protocol: HTTP
  externalSupport: true
  externalName: cart.example.com
  management: {sidecarProxy: "yes", tlsType: NONE}
---
anchor: /v2/projects/shop/groups/prod/services/mesh/clients/front
spec: {app: front, labels: {app: front}, namespaces: [], cidrs: []}
---
anchor: /v2/projects/shop/groups/prod/services/mesh/clients/front/access-points/status
spec: {action: ALLOW, url: ["/status/*"], access: [GET]}
