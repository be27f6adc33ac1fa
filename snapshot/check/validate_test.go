package check

import (
	"testing"

	"google.golang.org/protobuf/types/known/structpb"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestEveryTypeHasAValidator checks that every type has a validator, and that each validator rejects another
// type's spec.
func TestEveryTypeHasAValidator(t *testing.T) {
	for i, typ := range resource.XDSTypes {
		other := resource.XDSTypes[(i+1)%len(resource.XDSTypes)]
		if err := Validate(&resource.Config{Type: typ, Namespace: "n", Name: "n", Spec: other.NewSpec()}); err == nil {
			t.Errorf("%s takes the spec of a %s", typ.Kind, other.Kind)
		}
	}
	for _, typ := range resource.Types {
		spec, err := structpb.NewStruct(map[string]any{"surprise": true})
		if err != nil {
			t.Fatal(err)
		}
		if err := Validate(&resource.Config{Type: typ, Namespace: "n", Name: "n", Spec: spec}); err == nil {
			t.Errorf("%s takes an unknown field", typ.Kind)
		}
	}
}
