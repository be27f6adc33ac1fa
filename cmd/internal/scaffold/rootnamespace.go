package scaffold

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

const defaultRootNamespace = "istio-system"

// assumeRootNamespace returns Istio's default root namespace, or an error if the manifests show another one. With the wrong
// namespace, the mesh-wide policies would be overlooked, and the clients could allow calls that they refuse.
func assumeRootNamespace(m *manifests) (string, error) {
	var witnesses []*unstructured.Unstructured
	namespaces := map[*unstructured.Unstructured]string{}
	for _, shows := range []func(*unstructured.Unstructured) string{configuredRootNamespace, istiodNamespace} {
		for _, o := range slices.Concat(m.objects, m.documents) {
			if namespaces[o] = shows(o); namespaces[o] != "" {
				witnesses = append(witnesses, o)
			}
		}
		if len(witnesses) > 0 { // istiod's namespace is only the default of its configuration
			break
		}
	}

	if i := slices.IndexFunc(witnesses, func(o *unstructured.Unstructured) bool { return namespaces[o] != defaultRootNamespace }); i >= 0 {
		o := witnesses[i]
		return "", fmt.Errorf("%s %q suggests that Istio's root namespace is %q, and not %q: specify it with --root-namespace",
			o.GetKind(), o.GetName(), namespaces[o], defaultRootNamespace)
	}
	return defaultRootNamespace, nil
}

// configuredRootNamespace returns the root namespace in istiod's ConfigMap, an IstioOperator or a cluster record, or "" for another object.
// See https://istio.io/latest/docs/reference/config/istio.mesh.v1alpha1/#MeshConfig-root_namespace.
func configuredRootNamespace(o *unstructured.Unstructured) string {
	switch o.GetKind() {
	case "IstioOperator":
		return text(o.Object, "spec", "meshConfig", "rootNamespace")
	case "Cluster":
		return text(o.Object, "spec", "istio", "rootNamespace")
	}

	var mesh struct{ RootNamespace string }
	isIstios := o.GetKind() == "ConfigMap" && strings.HasPrefix(o.GetName(), "istio")
	if !isIstios || yaml.Unmarshal([]byte(text(o.Object, "data", "mesh")), &mesh) != nil {
		return ""
	}
	return mesh.RootNamespace
}

// istiodNamespace returns the namespace of istiod's pod, controller or Service, or "" for another object.
func istiodNamespace(o *unstructured.Unstructured) string {
	isWorkload := slices.Contains([]string{"Pod", "Deployment", "Service"}, o.GetKind())
	if isWorkload && (o.GetLabels()["app"] == "istiod" || podLabelsOf(o)["app"] == "istiod") {
		return o.GetNamespace()
	}
	return ""
}
