package rest

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// TestUnlistedWritesAreForbidden checks that even an admin may send only the writes that the table of roles lists.
func TestUnlistedWritesAreForbidden(t *testing.T) {
	want := map[intent.Kind][]intent.Method{intent.KindAgentCA: {intent.Put}}
	for _, kind := range intent.Kinds {
		want[kind] = []intent.Method{intent.Create, intent.Put, intent.Delete}
	}

	got := map[intent.Kind][]intent.Method{}
	for _, kind := range append([]intent.Kind{"Unknown"}, intent.AllKinds...) {
		for _, method := range []intent.Method{intent.Create, intent.Put, intent.Delete, "PATCH", ""} {
			needed := new(Request).RoleFor(intent.Op{Method: method, Path: intent.Path(kind.Template())})
			if needed.IsMetBy(&v1.RoleBindingSpec{Role: v1.Admin}) {
				got[kind] = append(got[kind], method)
			}
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the writes that an admin may send (-want +got):\n%s", diff)
	}
}
