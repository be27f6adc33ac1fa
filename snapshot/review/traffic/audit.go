package traffic

import (
	"cmp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/response"
)

// audit returns the verdict of the dry-run AuthorizationPolicies in policies, or nil if they refuse no call.
// Envoy evaluates dry-run policies separately from enforced policies.
func (e *evaluation) audit(policies []object) *response.Audit {
	enforced := enforceDryRuns(policies)
	if len(enforced) == 0 {
		return nil
	}
	a := e.evaluate(enforced)
	switch {
	case !allowsAny(&a):
		return &response.Audit{Allow: []response.Permission{}}
	case len(a.Deny) == 0 && allowsEverything(a.Allow):
		return nil
	}
	return &response.Audit{Allow: a.Allow, Deny: a.Deny}
}

// enforceDryRuns returns the dry-run AuthorizationPolicies in policies, with the dry-run annotation removed.
func enforceDryRuns(policies []object) (enforced []object) {
	for _, o := range policies {
		if isDryRun(o) {
			config := *o.Config
			config.Annotations = nil
			o.Config = &config
			enforced = append(enforced, o)
		}
	}
	return enforced
}

func allowsEverything(allow []response.Permission) bool {
	return slices.ContainsFunc(allow, func(p response.Permission) bool { return isEverything(&p) })
}

// auditWords describes the calls that a would refuse, appending suffix to each phrase. a may be nil.
func auditWords(a *response.Audit, suffix string) (out []string) {
	if a == nil {
		return nil
	}
	describe := func(all []response.Permission) string {
		var words []string
		for _, p := range all {
			words = append(words, cmp.Or(describeCalls(&p), "calls")+describeConditions(" where ", p.When))
		}
		return strings.Join(words, " and ")
	}
	switch {
	case len(a.Allow) == 0:
		out = append(out, "the audit would refuse all calls"+suffix)
	case !allowsEverything(a.Allow):
		out = append(out, "the audit would refuse all calls except "+describe(a.Allow)+suffix)
	}
	if len(a.Deny) > 0 {
		out = append(out, "the audit would refuse "+describe(a.Deny)+suffix)
	}
	return out
}
