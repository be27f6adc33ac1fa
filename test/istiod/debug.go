package istiod

import (
	"testing"

	"github.com/meshwright/meshwright/internal/testing/process"
)

// Object is one configuration object as istiod holds it.
type Object struct {
	Kind, APIVersion    string
	Namespace, Name     string
	ResourceVersion     string // the version assigned by the source
	Labels, Annotations map[string]string
	Spec                map[string]any
}

// ID returns "Kind namespace/name".
func (o Object) ID() string { return o.Kind + " " + o.Namespace + "/" + o.Name }

// Configz returns every object that istiod holds, in istiod's order, which is by kind.
func (i *Istiod) Configz(t testing.TB) []Object {
	t.Helper()
	var found []struct {
		Kind       string
		APIVersion string
		Metadata   struct {
			Namespace, Name     string
			ResourceVersion     string
			Labels, Annotations map[string]string
		}
		Spec map[string]any
	}
	i.Debug(t, "configz", &found)
	objects := make([]Object, 0, len(found))
	for _, f := range found {
		m := f.Metadata
		objects = append(objects, Object{
			f.Kind, f.APIVersion, m.Namespace, m.Name,
			m.ResourceVersion, m.Labels, m.Annotations, f.Spec,
		})
	}
	return objects
}

// Object returns the object of that kind, namespace and name, or nil.
func (i *Istiod) Object(t testing.TB, kind, namespace, name string) *Object {
	t.Helper()
	for _, o := range i.Configz(t) {
		if o.Kind == kind && o.Namespace == namespace && o.Name == name {
			return &o
		}
	}
	return nil
}

// Debug decodes the JSON at /debug/page into the pointer into. Example pages are "syncz", "push_status" and
// "endpointShardz".
func (i *Istiod) Debug(t testing.TB, page string, into any) {
	t.Helper()
	if err := process.GetJSON(i.MonitoringURL()+"/debug/"+page, into); err != nil {
		t.Fatalf("reading istiod's /debug/%s: %v", page, err)
	}
}
