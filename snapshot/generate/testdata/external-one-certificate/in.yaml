# Hosts with the same certificate share a server, so that one connection serves them all. The
# Gateway API has no such server. The wildcard stands for the hosts that it covers.
anchor: /v2/cluster-providers/edge/clusters/a
spec: {gateways: [{name: in, role: ingress, namespace: edge, addresses: [198.51.100.1]}]}
---
anchor: /v2/projects/shop/groups/prod
spec: {namespace: shop, gatewayApi: true, placements: [{app: web, clusters: [{clusterProvider: edge, cluster: a}]}]}
---
anchor: /v2/projects/shop/groups/prod/services/api
spec: {app: web, labels: {app: api}, serviceName: api, port: 8080, protocol: HTTP, externalSupport: true, externalName: api.example.com, external: {externalCerts: {credentialName: star}}}
---
anchor: /v2/projects/shop/groups/prod/services/www
spec: {app: web, labels: {app: www}, serviceName: www, port: 8080, protocol: HTTP, externalSupport: true, externalName: www.example.com, external: {externalCerts: {credentialName: star}}}
---
anchor: /v2/projects/shop/groups/prod/services/stores
spec: {app: web, labels: {app: stores}, serviceName: stores, port: 8080, protocol: HTTP, externalSupport: true, externalName: "*.stores.example.com", external: {externalCerts: {credentialName: star}}}
---
anchor: /v2/projects/shop/groups/prod/services/paris
spec: {app: web, labels: {app: paris}, serviceName: paris, port: 8080, protocol: HTTP, externalSupport: true, externalName: paris.stores.example.com, external: {externalCerts: {credentialName: star}}}
---
anchor: /v2/projects/shop/groups/prod/services/blog
spec: {app: web, labels: {app: blog}, serviceName: blog, port: 8080, protocol: HTTP, externalSupport: true, externalName: blog.example.org, external: {externalCerts: {serviceCertificate: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJORENCNTZBREFnRUNBaFIxU0tsY29VR09QdSs3MmYvVGUwRlJhaUxPZURBRkJnTXJaWEF3RHpFTk1Bc0cKQTFVRUF3d0VkR1Z6ZERBZ0Z3MHlOakV4TWpFeU1qQXhNak5hR0E4eU1USTJNVEF5T0RJeU1ERXlNMW93RHpFTgpNQXNHQTFVRUF3d0VkR1Z6ZERBcU1BVUdBeXRsY0FNaEFHNnJyTWZtbWJmeUZURGxPNzJTai80WmErK2xlQ1dmClRsYWdIcUpWaVdFMG8xTXdVVEFkQmdOVkhRNEVGZ1FVRUdNTmxxd1A3Nlo3UEgwa3czcDNWZmZFQVNNd0h3WUQKVlIwakJCZ3dGb0FVRUdNTmxxd1A3Nlo3UEgwa3czcDNWZmZFQVNNd0R3WURWUjBUQVFIL0JBVXdBd0VCL3pBRgpCZ01yWlhBRFFRRGFOUDBicW9OYjMrVHZ2Z1lONVNYclFSeTMrcXk4SHZkbnZqcXNRVmN1NStUOEwrT3FISTRUCkttM0oyTGZTUytlek5oQmVXbEVYQ3IwM2d5VDNmc1lJCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K, servicePrivateKey: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1DNENBUUF3QlFZREsyVndCQ0lFSVBiVEFtWHdNOStMdDZDYU0rZzFyRU91bktxOUZDb0czTlZhZDhIbEQwQ24KLS0tLS1FTkQgUFJJVkFURSBLRVktLS0tLQo=}}}
---
anchor: /v2/projects/shop/groups/prod/services/news
spec: {app: web, labels: {app: news}, serviceName: news, port: 8080, protocol: HTTP, externalSupport: true, externalName: news.example.org, external: {externalCerts: {serviceCertificate: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJORENCNTZBREFnRUNBaFIxU0tsY29VR09QdSs3MmYvVGUwRlJhaUxPZURBRkJnTXJaWEF3RHpFTk1Bc0cKQTFVRUF3d0VkR1Z6ZERBZ0Z3MHlOakV4TWpFeU1qQXhNak5hR0E4eU1USTJNVEF5T0RJeU1ERXlNMW93RHpFTgpNQXNHQTFVRUF3d0VkR1Z6ZERBcU1BVUdBeXRsY0FNaEFHNnJyTWZtbWJmeUZURGxPNzJTai80WmErK2xlQ1dmClRsYWdIcUpWaVdFMG8xTXdVVEFkQmdOVkhRNEVGZ1FVRUdNTmxxd1A3Nlo3UEgwa3czcDNWZmZFQVNNd0h3WUQKVlIwakJCZ3dGb0FVRUdNTmxxd1A3Nlo3UEgwa3czcDNWZmZFQVNNd0R3WURWUjBUQVFIL0JBVXdBd0VCL3pBRgpCZ01yWlhBRFFRRGFOUDBicW9OYjMrVHZ2Z1lONVNYclFSeTMrcXk4SHZkbnZqcXNRVmN1NStUOEwrT3FISTRUCkttM0oyTGZTUytlek5oQmVXbEVYQ3IwM2d5VDNmc1lJCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K, servicePrivateKey: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1DNENBUUF3QlFZREsyVndCQ0lFSVBiVEFtWHdNOStMdDZDYU0rZzFyRU91bktxOUZDb0czTlZhZDhIbEQwQ24KLS0tLS1FTkQgUFJJVkFURSBLRVktLS0tLQo=}}}
