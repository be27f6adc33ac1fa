package installer

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// Original returns o without the labels and annotations that an installer added, if o was created by another
// tool. It returns any other object unchanged.
func Original(o *unstructured.Unstructured) *unstructured.Unstructured {
	labels := o.GetLabels()
	annotations := o.GetAnnotations()
	if labels[appliedByLabel] == "" || labels[appliedByLabel] == labels[partOfLabel] {
		return o
	}

	delete(labels, appliedByLabel)
	if labels[resource.ManagedByLabel] == resource.ManagedBy {
		delete(labels, resource.ManagedByLabel)
	}
	delete(annotations, agentAnnotation)
	delete(annotations, objectAnnotation)
	delete(annotations, resource.IntentsAnnotation)
	o = o.DeepCopy()
	o.SetLabels(labels)
	o.SetAnnotations(annotations)
	return o
}
