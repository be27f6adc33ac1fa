package admit

import (
	"slices"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A Verdict is the access that a service's pods on one cluster grant to a caller.
type Verdict struct {
	response.Access
	Problem      string // why the pods refuse the caller's connections, or ""
	DecidedBy    []string
	NotEvaluated []response.Unevaluated
}

// Decide returns the verdict of the policies that are certain to apply. Other policies that might change the
// result are reported as unevaluated.
func (e *Evaluation) Decide(policies []Object) Verdict {
	certain := slices.Clip(slices.DeleteFunc(slices.Clone(policies), func(o Object) bool { return o.Doubt != "" }))
	v := e.verdictOf(certain)
	for _, o := range policies {
		policy, _ := o.Spec.(*security.AuthorizationPolicy)
		switch {
		case policy.GetAction() == security.AuthorizationPolicy_CUSTOM: // it can only refuse
			if AllowsAny(&v.Access) && len(e.matches(o)) > 0 {
				v.NotEvaluated = append(v.NotEvaluated, o.Unevaluated(externalAuthorizer))
			}
		case o.Doubt != "" && !IsSameAccess(e.verdictOf(append(certain, o)).Access, v.Access):
			v.NotEvaluated = append(v.NotEvaluated, o.Unevaluated(o.Doubt))
		}
	}
	if AllowsAny(&v.Access) {
		v.Audit = e.audit(OfType(certain, resource.AuthorizationPolicy))
	}
	return v
}

// verdictOf returns the verdict of policies. If raw policies change the result, it lists them in DecidedBy.
func (e *Evaluation) verdictOf(policies []Object) (v Verdict) {
	generated := slices.DeleteFunc(slices.Clone(policies), Object.IsRaw)
	connection := e.connect(policies)
	if connection.IsAccepted != e.connect(generated).IsAccepted {
		v.DecidedBy = []string{connection.DecidedBy.Title()}
	}
	if !connection.IsAccepted {
		v.Problem = "the service requires mutual TLS"
		if e.ID != (Identity{}) {
			v.Problem = "the service refuses mutual TLS"
		}
		return v
	}

	authorizations := OfType(policies, resource.AuthorizationPolicy)
	v.Access = e.Evaluate(authorizations)
	if !AllowsAny(&v.Access) {
		v.DecidedBy = nil // accepting the connection makes no difference
	}
	if len(generated) == len(policies) || IsSameAccess(v.Access, e.Evaluate(OfType(generated, resource.AuthorizationPolicy))) {
		return v
	}

	var matching, restricting []string
	for _, o := range authorizations {
		action := ActionOf(o)
		allowsOrDenies := action == security.AuthorizationPolicy_ALLOW || action == security.AuthorizationPolicy_DENY
		switch {
		case !o.IsRaw() || !allowsOrDenies:
		case len(e.matches(o)) > 0:
			matching = append(matching, o.Title())
		case action == security.AuthorizationPolicy_ALLOW:
			restricting = append(restricting, o.Title())
		}
	}
	if len(v.Allow) == 0 { // the ALLOW policies decide by not matching
		matching = restricting
	}
	v.DecidedBy = append(v.DecidedBy, matching...)
	return v
}

// audit returns the verdict of the dry-run AuthorizationPolicies in policies, or nil if they refuse no call.
// Envoy evaluates dry-run policies separately from enforced policies.
func (e *Evaluation) audit(policies []Object) *response.Audit {
	enforced := enforceDryRuns(policies)
	if len(enforced) == 0 {
		return nil
	}
	a := e.Evaluate(enforced)
	switch {
	case !AllowsAny(&a):
		return &response.Audit{Allow: []response.Permission{}}
	case len(a.Deny) == 0 && AllowsEverything(a.Allow):
		return nil
	}
	return &response.Audit{Allow: a.Allow, Deny: a.Deny}
}
