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

// validateIstioResource returns an error for an Istio resource that can't be delivered:
// istiod does not take its kind, its spec does not decode as that kind, or Istio's own
// validation refuses it. The error is an [intent.Error] of kind Invalid whose violations
// point into the intent.
func validateIstioResource(set *state.Set, unit *intent.Object) error {
	r, violation := generate.Decode(plan.IstioResource(set, unit))
	if violation == nil {
		violation = validateRawObject(r)
	}
	if violation == nil {
		return nil
	}
	return &intent.Error{
		Kind: intent.Invalid, Path: unit.Path,
		Detail:     "the Istio resource can't be delivered",
		Violations: []field.Violation{*violation},
	}
}

// ValidateGeneratorResult returns an error for the first object of an external generator
// that can't be delivered to a cluster.
func ValidateGeneratorResult(result, cluster *intent.Object) error {
	for i, o := range plan.GeneratedObjects(result) {
		r, violation := generate.Decode(o)
		if violation == nil {
			violation = validateRawObject(r)
		}
		if violation == nil {
			if err := check.ValidateRelease(r.Type, r.Spec, cluster); err != nil {
				violation = &field.Violation{Message: err.Error()}
			}
		}
		if violation != nil {
			return fmt.Errorf("object %d, the %s %s/%s: %s", i, o.Object.Kind, o.Namespace, o.Object.Metadata.Name, violation.Message)
		}
	}
	return nil
}

// validateRawObject returns the fault that Istio's own validation finds in an object that somebody
// else wrote, or nil.
func validateRawObject(r *resource.Config) *field.Violation {
	if err := check.ValidateSize(r); err != nil {
		return &field.Violation{Field: "/spec/resource/spec", Message: err.Error()}
	}
	if err := check.Validate(r); err != nil {
		return &field.Violation{Field: "/spec/resource/spec", Message: "is refused by Istio: " + err.Error()}
	}
	return nil
}

// istioResourceWarnings warns of an Istio resource that no cluster gets, and passes on the
// warnings of Istio's validation.
func istioResourceWarnings(set *state.Set, unit *intent.Object) []plan.Problem {
	var out []plan.Problem
	if len(plan.UnitClusters(set, unit)) == 0 {
		out = append(out, plan.Problem{Intent: unit.Path, Message: "its selector matches no registered cluster, so no cluster gets it"})
	}
	if r, violation := generate.Decode(plan.IstioResource(set, unit)); violation == nil {
		if warning, err := check.ValidateWithWarning(r); err == nil && warning != "" {
			out = append(out, plan.Problem{Intent: unit.Path, Message: "Istio warns: " + warning})
		}
	}
	return out
}

// firstWithoutWasmPlugins is the release 1.x from which on istiod turns WasmPlugins into
// TrafficExtensions, but only those of the API server.
const firstWithoutWasmPlugins = 30

// wasmPluginWarnings warns of a WasmPlugin that istiods get over xDS, and don't use.
func wasmPluginWarnings(set *state.Set, unit *intent.Object) []plan.Problem {
	spec := unit.Spec.(*intent.IstioResourceSpec)
	if spec.Resource.Kind != resource.Types[resource.WasmPlugin].Kind {
		return nil
	}
	var concerned []string
	for _, path := range set.SelectClusters(spec.Clusters) {
		cluster := set.Get(path)
		if cluster.Spec.(*intent.ClusterSpec).Delivery != intent.DeliverBundle && plan.ReleaseOf(cluster) >= firstWithoutWasmPlugins {
			concerned = append(concerned, path.ClusterName())
		}
	}
	if len(concerned) == 0 {
		return nil
	}
	return []plan.Problem{plan.NewProblem(unit.Path, "on %s, istiod uses a WasmPlugin only if it is in the API server: write a TrafficExtension, or install it with `meshwright install --channel all`", clusterList(concerned))}
}
