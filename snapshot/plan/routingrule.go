package plan

import (
	"cmp"
	"math"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/internal/state"
)

// RoutingRule is a routing rule of a service.
type RoutingRule struct {
	Path intent.Path // "" for the default rule
	Spec *intent.RoutingRuleSpec
}

// namesClient reports whether a match block of the rule names a client. Names are those below the rule's
// own service intent: another service intent of the service may have a client of the same name.
func (r RoutingRule) namesClient(m routing.Match, c *Client) bool {
	return c.Path.Service() == r.Path.Service() && slices.Contains(m.Clients, c.Path.Name())
}

// defaultRule sends every call to the whole service.
var defaultRule = RoutingRule{Spec: &intent.RoutingRuleSpec{}}

// RoutingRules lists the routing rules of a service's service intents in the order in which proxies try them:
// by priority (highest first), then by specificity (most specific first), then by
// name.
func RoutingRules(st *state.State, services []*intent.Object) []RoutingRule {
	var out []RoutingRule
	for _, in := range services {
		for o := range st.RoutingRules(in.Path) {
			out = append(out, RoutingRule{o.Path, o.RoutingRuleSpec()})
		}
	}
	slices.SortStableFunc(out, func(a, b RoutingRule) int {
		return cmp.Or(cmp.Compare(b.Spec.Priority, a.Spec.Priority), slices.Compare(specificity(b.Spec), specificity(a.Spec)))
	})
	return out
}

// specificity ranks a rule by its match: an exact path is more specific than
// a prefix, a long prefix than a short one, then comes a regular expression, then
// any path. Among equals, the rule with more conditions is more specific. If a rule
// has several match blocks, its broadest one counts. A rule without match is the
// least specific.
func specificity(r *intent.RoutingRuleSpec) []int {
	broadest := []int{math.MaxInt}
	for _, m := range r.Match {
		var path []int
		switch p := m.Path; {
		case p == nil:
			path = []int{1, 0}
		case p.Exact != "":
			path = []int{4, 0}
		case p.Prefix != "":
			path = []int{3, len(p.Prefix)}
		default:
			path = []int{2, 0}
		}
		conditions := len(m.Headers) + len(m.QueryParams) + min(1, len(m.Methods)) + min(1, len(m.Clients))
		if rank := append(path, conditions); slices.Compare(rank, broadest) < 0 {
			broadest = rank
		}
	}
	if len(r.Match) == 0 {
		return []int{0}
	}
	return broadest
}

// httpRules returns the rules for ports on which proxies parse HTTP: all up to the first one
// that matches every call, which may be the default rule.
func httpRules(rules []RoutingRule) []RoutingRule {
	if i := slices.IndexFunc(rules, func(r RoutingRule) bool { return len(r.Spec.Match) == 0 }); i >= 0 {
		return rules[:i+1]
	}
	return append(slices.Clip(rules), defaultRule)
}

// connectionRule returns the rule for the other ports: the first one that matches every call
// and has a split, else the default rule.
func connectionRule(rules []RoutingRule) RoutingRule {
	for _, r := range rules {
		if len(r.Spec.Match) == 0 && len(r.Spec.Split) > 0 {
			return r
		}
	}
	return defaultRule
}

func rulePaths(rules []RoutingRule) []intent.Path {
	var out []intent.Path
	for _, r := range rules {
		out = append(out, r.Path)
	}
	return out
}
