package generate

import (
	"maps"

	corev1 "k8s.io/api/core/v1"

	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addNamespace adds a group's Namespace, so that a bundle can be applied to a
// cluster that does not have it yet. It does not ask for sidecar injection: the
// owners of the workloads decide how these join the mesh.
//
// The namespaces that a client lists are not generated. Its apps already run there,
// and no intent says who owns them.
func addNamespace(g *plan.Group, out output) {
	namespace := out.addNamed(resource.Namespace, "", g.Namespace, kubernetes.NewSpec(&corev1.Namespace{}))
	maps.Copy(namespace.Annotations, keepAnnotations)
}
