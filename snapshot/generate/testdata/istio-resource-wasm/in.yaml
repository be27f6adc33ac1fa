anchor: /v2/cluster-providers/edge/clusters/a
spec: {}
---
anchor: /v2/cluster-providers/edge/clusters/b
spec: {istio: {version: 1.29.6}}
---
anchor: /v2/cluster-providers/edge/clusters/c
spec: {delivery: bundle}
---
anchor: /v2/projects/shop/groups/prod
spec: {namespace: shop}
---
anchor: /v2/projects/shop/groups/prod/istio-resources/audit
spec:
  clusters: {clusters: [{clusterProvider: edge, cluster: a}, {clusterProvider: edge, cluster: b}, {clusterProvider: edge, cluster: c}]}
  resource:
    apiVersion: extensions.istio.io/v1alpha1
    kind: WasmPlugin
    metadata: {name: audit}
    spec: {url: "oci://registry.example/audit:1"}
