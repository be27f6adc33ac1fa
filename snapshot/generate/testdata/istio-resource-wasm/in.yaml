apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: a}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: b}
spec: {istio: {version: 1.29.6}}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: c}
spec: {delivery: bundle}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
---
apiVersion: meshwright.io/v1
kind: IstioResource
metadata: {name: audit, project: shop, group: prod}
spec:
  clusters: [a, b, c]
  resource:
    apiVersion: extensions.istio.io/v1alpha1
    kind: WasmPlugin
    metadata: {name: audit}
    spec: {url: "oci://registry.example/audit:1"}
