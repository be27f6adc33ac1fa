package lint

import (
	"cmp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// cancelledTokens finds the paths for which an allow rule requires a token, while a rule for more paths admits the same callers
// without one. Allow rules add up, so the more specific rule doesn't win. Only an anonymous rule is refused, because it admits
// callers outside the mesh.
func cancelledTokens(st *state.State, service *intent.Object) (out []fault) {
	spec := service.ServiceSpec()
	var guarded, tokenless []*intent.Object
	for o := range st.List(intent.KindClientRule, service.Path) {
		switch rule := o.ClientRuleSpec(); {
		case rule.Action != v1.Allow || !topology.HasAllowList(st, st.Get(o.Path.Parent())):
		case rule.RequiresToken():
			guarded = append(guarded, o)
		case len(rule.When) == 0:
			tokenless = append(tokenless, o)
		}
	}

	for _, narrow := range guarded {
		for _, wide := range tokenless {
			client := st.Get(wide.Path.Parent())
			if !admitsCallersOf(client, st.Get(narrow.Path.Parent())) {
				continue
			}
			rule := wide.ClientRuleSpec()
			isShadowed := intent.Covers(intent.CallsOf(spec, rule), intent.CallsOf(spec, narrow.ClientRuleSpec())...)
			if isShadowed && !rule.Anonymous && client.Path == narrow.Path.Parent() { // AllowConditionShadowed reports it
				continue
			}

			for _, calls := range swallowedCalls(spec, narrow.ClientRuleSpec(), rule) {
				if intent.Covers(deniedWithoutToken(st, spec, client.Path), calls) {
					continue
				}
				problem := plan.NewProblem(warning.TokenNotRequired, narrow.Path,
					"%s %s needs no token, because rule %s/%s also allows it: list only the public paths in that rule, list only other methods in this rule, or add a deny rule as in `meshwright help tasks/token#make-all-but-one-path-public`",
					cmp.Or(strings.Join(calls.Methods, ""), "*"), calls.Paths[0], client.Path.Name(), wide.Path.Name())
				out = append(out, fault{
					Problem:   problem,
					subject:   client.Path.Name() + " cancels " + narrow.Path.Parent().Name(),
					calls:     []intent.CallSet{calls},
					cidrs:     client.ClientSpec().CIDRs,
					isGuess:   !rule.Anonymous,
					isExcused: spec.Authorization == v1.AuthorizeOpen,
				})
			}
		}
	}
	return out
}

// admitsCallersOf reports whether client is other, or has all of its addresses.
func admitsCallersOf(client, other *intent.Object) bool {
	cidrs := other.ClientSpec().CIDRs
	return client.Path == other.Path || (len(cidrs) > 0 && intent.CoversCIDRs(client.ClientSpec().CIDRs, cidrs))
}

// swallowedCalls returns the requests that both rules match, with one set for each method, and each path of narrow that lies within a
// wider path of wide. A path that wide names itself is a deliberate exemption.
func swallowedCalls(spec *v1.ServiceSpec, narrow, wide *v1.ClientRuleSpec) (sets []intent.CallSet) {
	methods, paths := intent.HTTPLimits(narrow)
	if len(methods) == 0 {
		methods = wide.Methods
	}
	if len(methods) == 0 {
		methods = []string{"*"}
	}
	ports := narrow.Ports
	if len(ports) == 0 {
		ports = wide.Ports
	}

	for _, path := range paths {
		if path == "/*" || path == "/{**}" || slices.Contains(wide.Paths, path) {
			continue
		}
		for _, method := range methods {
			if method == "OPTIONS" { // a preflight request never carries a token
				continue
			}
			for _, calls := range intent.CallsOf(spec, &v1.ClientRuleSpec{Methods: []string{method}, Paths: []string{path}, Ports: ports}) {
				isHTTP := len(calls.Paths) > 0
				if isHTTP && intent.Covers(intent.CallsOf(spec, wide), calls) {
					sets = append(sets, calls)
				}
			}
		}
	}
	return sets
}

// deniedWithoutToken returns the calls that a client's deny rules refuse if they carry no token.
func deniedWithoutToken(st *state.State, spec *v1.ServiceSpec, client intent.Path) (sets []intent.CallSet) {
	for _, stored := range topology.RulesOfClient(st, client, v1.Deny) {
		rule := *stored
		rule.When = slices.DeleteFunc(slices.Clone(rule.When), func(c v1.Condition) bool {
			return strings.HasPrefix(c.Key, "request.auth.") && len(c.Values) == 0 // a missing token has none of the notValues
		})
		sets = append(sets, intent.CallsOf(spec, &rule)...)
	}
	return sets
}
