package generate

import (
	"maps"

	corev1 "k8s.io/api/core/v1"

	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addNamespace adds a group's Namespace, so that a bundle can be applied to a cluster on which the namespace
// does not exist yet. It does not enable sidecar injection, because workload owners decide how their workloads
// join the mesh.
//
// Namespaces that a client lists are not generated. The client's apps already run there, and no intent
// specifies who owns those namespaces.
func addNamespace(g *plan.Group, out output) {
	namespace := out.addNamed(resource.Namespace, "", g.Namespace, kubernetes.NewSpec(&corev1.Namespace{}))
	maps.Copy(namespace.Annotations, keepAnnotations)
}
