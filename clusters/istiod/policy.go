package istiod

import (
	"cmp"
	"encoding/json"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A Policy is a security policy that can change the result of a request.
type Policy struct {
	intent.PolicyFacts
	Selector   map[string]string
	TargetRefs []TargetRef
}

// A TargetRef names an object to which a policy is attached.
type TargetRef struct{ Kind, Name string }

// parsePolicy converts o to a [Policy]. It returns false if o is not such a policy.
func parsePolicy(t *resource.Type, o *Object) (Policy, bool) {
	var spec struct {
		Selector   struct{ MatchLabels map[string]string }
		TargetRef  *TargetRef
		TargetRefs []TargetRef
		Action     string
		Rules      []struct{}
	}
	if !t.IsSecurityPolicy() {
		return Policy{}, false
	}
	_ = json.Unmarshal(o.Spec, &spec) // a policy without a spec applies to its whole namespace
	p := Policy{intent.PolicyFacts{Kind: t.Kind, Namespace: o.Metadata.Namespace, Name: o.Metadata.Name}, spec.Selector.MatchLabels, spec.TargetRefs}
	if spec.TargetRef != nil {
		p.TargetRefs = append(p.TargetRefs, *spec.TargetRef)
	}

	if t.ID == resource.AuthorizationPolicy {
		p.Action, p.HasRules = cmp.Or(spec.Action, "ALLOW"), len(spec.Rules) > 0
		isDryRun, _ := strconv.ParseBool(o.Metadata.Annotations[resource.DryRunAnnotation])
		return p, p.Action != "AUDIT" && !isDryRun
	}
	return p, t.ID == resource.RequestAuthentication || len(p.Selector) > 0
}
