package installer

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/meshwright/meshwright/snapshot/resource"
)

func TestPolicyFilterPrecedesPolicies(t *testing.T) {
	var objects []*unstructured.Unstructured
	for _, id := range []resource.TypeID{resource.EnvoyFilter, resource.EnvoyFilter, resource.AuthorizationPolicy, resource.ServiceEntry, resource.Namespace} {
		kind := resource.Types[id]
		objects = append(objects, newObject(schema.GroupVersionKind{Group: kind.Group, Version: kind.Version, Kind: kind.Kind}, "shop", kind.Kind))
	}
	objects[0].SetName("paths")
	objects[0].SetLabels(map[string]string{resource.PolicyFilterLabel: "true"})

	var got []string
	for _, group := range byOrder(objects) {
		if len(group) > 0 {
			got = append(got, group[0].GetName())
		}
	}
	if diff := cmp.Diff([]string{"Namespace", "paths", "AuthorizationPolicy", "ServiceEntry", "EnvoyFilter"}, got); diff != "" {
		t.Errorf("steps (-want +got):\n%s", diff)
	}
}
