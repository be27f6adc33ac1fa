package importer

import (
	"context"
	"fmt"
	"os"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/clusters/installer"
)

// SaveBackup appends objects to a file, as YAML that kubectl can apply. It returns when they are on
// the disk.
func SaveBackup(file string, objects []*unstructured.Unstructured) error {
	f, err := os.OpenFile(file, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	for _, o := range objects {
		o = o.DeepCopy()
		o.SetManagedFields(nil)
		text, err := yaml.Marshal(o.Object)
		if err != nil {
			return fmt.Errorf("write %s as YAML: %w", Name(o), err)
		}
		if _, err := f.Write(append([]byte("---\n"), text...)); err != nil {
			return err
		}
	}
	return f.Sync()
}

// TakeBack creates objects again in a cluster's API server, and returns those that were missing.
// Of several versions of an object it takes the last. The oldest object is created first, because
// istiod prefers the older of two that conflict.
func TakeBack(ctx context.Context, kubernetes *installer.APIServer, objects []*unstructured.Unstructured) (created []*unstructured.Unstructured, err error) {
	last := map[objectKey]*unstructured.Unstructured{}
	for _, o := range objects {
		last[keyOf(o)] = o
	}
	objects = slices.DeleteFunc(slices.Clone(objects), func(o *unstructured.Unstructured) bool { return last[keyOf(o)] != o })
	slices.SortStableFunc(objects, func(a, b *unstructured.Unstructured) int {
		return a.GetCreationTimestamp().Compare(b.GetCreationTimestamp().Time)
	})
	for _, o := range objects {
		o = o.DeepCopy()
		for _, field := range []string{"creationTimestamp", "generation", "managedFields", "resourceVersion", "uid"} {
			unstructured.RemoveNestedField(o.Object, "metadata", field)
		}
		isNew, err := kubernetes.Create(ctx, o)
		if err != nil {
			return created, fmt.Errorf("create %s again: %w", Name(o), err)
		}
		if isNew {
			created = append(created, o)
		}
	}
	return created, nil
}
