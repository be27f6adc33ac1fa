package installer

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/dynamic"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// Original returns o without the labels and annotations that an installer added, if o was created by another
// tool. It returns any other object unchanged.
func Original(o *unstructured.Unstructured) *unstructured.Unstructured {
	labels, annotations := o.GetLabels(), o.GetAnnotations()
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

// Reclaim converts an installer's copy of an object back to original, so that the installer no longer deletes
// it. It does nothing if no installer has applied the live object.
func (a *APIServer) Reclaim(ctx context.Context, original *unstructured.Unstructured) error {
	live, err := a.get(ctx, original)
	if err != nil || live == nil || live.GetLabels()[appliedByLabel] == "" {
		return err
	}
	if err := a.removeLabel(ctx, live, partOfLabel); err != nil {
		return err
	}
	// The fields need a second manager, or they would disappear when the installer releases the object.
	_, err = a.call(ctx, original, func(c dynamic.ResourceInterface) (*unstructured.Unstructured, error) {
		return c.Apply(ctx, original.GetName(), original, metav1.ApplyOptions{FieldManager: "meshwright-take-back", Force: true})
	})
	return err
}
