# A CRD for ApplySet parents, which let kubectl prune objects that were removed from a bundle. See
# docs/tasks/bundles.md. The parent objects have no content.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bundles.meshwright.io
  labels:
    applyset.kubernetes.io/is-parent-type: "true"
spec:
  group: meshwright.io
  scope: Cluster # kubectl limits a namespaced parent to objects in its own namespace
  names: { kind: Bundle, listKind: BundleList, plural: bundles, singular: bundle }
  versions:
    - name: v1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object } }
