package lint

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// routeWarnings finds routing rules that no call can reach, because an earlier rule
// matches every call that they match. It warns of both rules.
func routeWarnings(st *state.State, service *intent.Object) []plan.Problem {
	services := st.IntentsOfService(service)
	rules := plan.RoutingRules(st, services)
	// On ports where proxies don't parse HTTP, connections follow the first rule
	// for every call that has a split. So a rule without a split does not hide it.
	connections := slices.ContainsFunc(intent.MergeServiceSpecs(services).AllPorts(), func(p intent.ServicePort) bool { return !p.Protocol.IsHTTP() })
	var out []plan.Problem
	for i, r := range rules {
		for _, before := range rules[:i] {
			divides := len(r.Spec.Match) == 0 && len(r.Spec.Split) > 0 && len(before.Spec.Split) == 0
			if coversRule(before.Spec, r.Spec) && !(connections && divides) {
				out = append(out,
					plan.NewProblem(r.Path, "no call reaches it: %s comes first and matches every call that it matches. Give this rule a higher priority, or make the other more specific", before.Path),
					plan.NewProblem(before.Path, "no call reaches %s, because this rule comes first and matches every call that it matches", r.Path))
				break
			}
		}
	}
	return slices.DeleteFunc(out, func(p plan.Problem) bool { return !p.Intent.IsWithin(service.Path) })
}

// coversRule reports whether a rule certainly matches every call that another one
// matches: each match block of the other is within one of its own.
func coversRule(wide, narrow *intent.RoutingRuleSpec) bool {
	return allWithin(narrow.Match, wide.Match, matchWithin)
}

// matchWithin reports whether one match block certainly matches every call that another one matches.
func matchWithin(narrow, wide routing.Match) bool {
	if wide.Path != nil && (narrow.Path == nil || !coversString(*wide.Path, *narrow.Path)) {
		return false
	}
	return coversStrings(lowerKeys(wide.Headers), lowerKeys(narrow.Headers)) && coversStrings(wide.QueryParams, narrow.QueryParams) &&
		allWithin(narrow.Methods, wide.Methods, equal) && allWithin(narrow.Clients, wide.Clients, equal)
}

func coversString(wide, narrow routing.StringMatch) bool {
	if wide.Prefix != "" && narrow.Regex == "" {
		return strings.HasPrefix(narrow.Exact+narrow.Prefix, wide.Prefix) // one of them is ""
	}
	return wide == narrow
}

func coversStrings(wide, narrow map[string]routing.StringMatch) bool {
	for name, w := range wide {
		if n, ok := narrow[name]; !ok || !coversString(w, n) {
			return false
		}
	}
	return true
}

// lowerKeys writes the names of headers in lower case.
func lowerKeys(headers map[string]routing.StringMatch) map[string]routing.StringMatch {
	out := map[string]routing.StringMatch{}
	for name, value := range headers {
		out[strings.ToLower(name)] = value
	}
	return out
}
