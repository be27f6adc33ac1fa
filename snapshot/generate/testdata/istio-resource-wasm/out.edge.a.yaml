apiVersion: extensions.istio.io/v1alpha1
kind: WasmPlugin
metadata:
  annotations:
    meshwright.io/intents: istioresource/shop/prod/audit
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: audit
  namespace: shop
spec:
  url: oci://registry.example/audit:1
