package importer

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/clusters/installer"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// SaveBackup appends objects to file, as YAML that kubectl can apply. It syncs the file to disk before it
// returns.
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

// TakeBack recreates objects in a cluster's API server, and returns the objects that were missing. If objects
// contains several versions of an object, the last version is used. Objects are created oldest first, because
// istiod prefers the older of two conflicting objects.
func TakeBack(ctx context.Context, kubernetes *installer.APIServer, objects []*unstructured.Unstructured) (created []*unstructured.Unstructured, err error) {
	last := map[objectKey]*unstructured.Unstructured{}
	for _, o := range objects {
		last[keyOf(o)] = o
	}
	objects = slices.DeleteFunc(slices.Clone(objects), func(o *unstructured.Unstructured) bool { return last[keyOf(o)] != o })
	slices.SortStableFunc(objects, func(a, b *unstructured.Unstructured) int {
		return a.GetCreationTimestamp().Compare(b.GetCreationTimestamp().Time)
	})
	recent := rivals{}
	for _, o := range objects {
		if recent.wouldOvertake(o) {
			select {
			case <-time.After(time.Second):
				clear(recent)
			case <-ctx.Done():
				return created, ctx.Err()
			}
		}
		recent.add(o)
		o = o.DeepCopy()
		for _, field := range []string{"creationTimestamp", "generation", "managedFields", "resourceVersion", "uid"} {
			unstructured.RemoveNestedField(o.Object, "metadata", field)
		}
		isNew, err := kubernetes.Create(ctx, o)
		if err == nil && !isNew {
			err = kubernetes.Reclaim(ctx, o) // after a hand-over, the agent owns a copy of each security policy
		}
		if err != nil {
			return created, fmt.Errorf("recreate %s: %w", Name(o), err)
		}
		if isNew {
			created = append(created, o)
		}
	}
	return created, nil
}

// rivals holds the objects that [TakeBack] has created since it last paused. The next object could get the same
// creation timestamp as these, because timestamps have one-second resolution, and istiod would then prefer the
// object with the lower name. Each key names something that two objects can both configure, such as
// "VirtualService for reviews"; see subjectsOf.
type rivals map[string][]*unstructured.Unstructured

func (r rivals) add(o *unstructured.Unstructured) {
	for _, subject := range subjectsOf(o) {
		r[subject] = append(r[subject], o)
	}
}

// wouldOvertake reports whether, if o were created now, istiod might prefer it to an object that was originally
// older.
func (r rivals) wouldOvertake(o *unstructured.Unstructured) bool {
	return slices.ContainsFunc(subjectsOf(o), func(subject string) bool {
		return slices.ContainsFunc(r[subject], func(other *unstructured.Unstructured) bool {
			return o.GetName() <= other.GetName() && o.GetCreationTimestamp().After(other.GetCreationTimestamp().Time)
		})
	})
}

// subjectsOf returns the subjects on which o could conflict with other objects. A subject is o's kind plus the
// first DNS label of one of its hosts, which is the same for short and fully qualified names. If o has no
// hosts, the subject is its kind plus its namespace. AuthorizationPolicies have no subjects, because their
// order has no effect.
func subjectsOf(o *unstructured.Unstructured) (subjects []string) {
	hosts, _, _ := unstructured.NestedStringSlice(o.Object, "spec", "hosts")
	if host, ok, _ := unstructured.NestedString(o.Object, "spec", "host"); ok {
		hosts = append(hosts, host)
	}
	for _, host := range hosts {
		label, _, _ := strings.Cut(host, ".")
		subjects = append(subjects, o.GetKind()+" for "+label)
	}
	if len(hosts) == 0 && o.GetKind() != resource.Types[resource.AuthorizationPolicy].Kind {
		subjects = append(subjects, o.GetKind()+" in "+o.GetNamespace())
	}
	return subjects
}
