package admission

import (
	"fmt"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// validateIstioResource returns an error if an IstioResource can't be delivered: istiod does not accept its
// kind, its spec does not decode as that kind, or it fails Istio's own validation. The error is an
// [intent.Error] of kind Invalid whose violations refer to fields of the intent.
func validateIstioResource(st *state.State, unit *intent.Object) error {
	_, violation := decodeValid(plan.IstioResource(st, unit))
	if violation == nil {
		return nil
	}
	return &intent.Error{
		Kind: intent.Invalid, Path: unit.Path,
		Detail:     "the IstioResource can't be delivered",
		Violations: []field.Violation{*violation},
	}
}

// ValidateGeneratorResult returns an error for the first object in an external generator's result that can't be
// delivered to cluster.
func ValidateGeneratorResult(result, cluster *intent.Object) error {
	for i, o := range plan.GeneratedObjects(result) {
		r, violation := decodeValid(o)
		if violation == nil {
			if err := check.ValidateRelease(r.Type, r.Spec, cluster); err != nil {
				violation = &field.Violation{Message: err.Error()}
			}
		}
		if violation != nil {
			return fmt.Errorf("object %d (%s %s/%s): %s", i, o.Object.Kind, o.Namespace, o.Object.Metadata.Name, violation.Message)
		}
	}
	return nil
}

// decodeValid decodes and validates an object supplied by a user or an external generator. It returns a
// violation if the object is invalid.
func decodeValid(o plan.RawObject) (*resource.Config, *field.Violation) {
	r, violation := generate.Decode(o)
	if violation != nil {
		return nil, violation
	}
	if err := check.ValidateDeliverable(r); err != nil {
		return nil, &field.Violation{Field: "/spec/resource/spec", Message: err.Error()}
	}
	return r, nil
}
