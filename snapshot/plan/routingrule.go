package plan

import (
	"cmp"
	"math"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// RoutingRule is one of a service's routing rules.
type RoutingRule struct {
	Path      intent.Path   // "" for the default rule
	Spec      *v1.RouteSpec // includes an inherited split
	SplitFrom intent.Path   // the rule whose split this rule inherits, or ""
}

// namesClient reports whether the match block m lists client c. Client names are resolved within the rule's own
// service intent, because another intent for the same service may have a client with the same name.
func (r RoutingRule) namesClient(m v1.Match, c *Client) bool {
	return c.Path.Service() == r.Path.Service() && slices.Contains(m.Clients, c.Path.Name())
}

// defaultRule sends every call to the whole service.
var defaultRule = RoutingRule{Spec: &v1.RouteSpec{}}

// RoutingRules returns the routing rules of all the given service intents, in the order in which proxies try
// them: by priority (highest first), then by specificity (most specific first), then by name.
func RoutingRules(st *state.State, services []*intent.Object) []RoutingRule {
	var out []RoutingRule
	catchAll := topology.CatchAllRoute(st, services)
	for _, in := range services {
		for o := range topology.RoutingRules(st, in.Path) {
			r := RoutingRule{Path: o.Path, Spec: topology.EffectiveRoute(o, catchAll)}
			if len(r.Spec.Split) > len(o.RouteSpec().Split) {
				r.SplitFrom = catchAll.Path
			}
			out = append(out, r)
		}
	}
	slices.SortStableFunc(out, func(a, b RoutingRule) int {
		return cmp.Or(cmp.Compare(b.Spec.Priority, a.Spec.Priority), slices.Compare(specificity(b.Spec), specificity(a.Spec)))
	})
	return out
}

// specificity ranks a rule by its match. From most to least specific, the order is: an exact path, a long
// prefix, a short prefix, a regular expression, any path. Ties are broken in favor of the rule with more
// conditions. If a rule has several match blocks, the broadest one counts. A rule without a match is the least
// specific.
func specificity(r *v1.RouteSpec) []int {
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

// httpRules returns the rules for HTTP ports: all rules up to and including the first that matches every call,
// which may be the default rule.
func httpRules(rules []RoutingRule) []RoutingRule {
	if i := slices.IndexFunc(rules, func(r RoutingRule) bool { return len(r.Spec.Match) == 0 }); i >= 0 {
		return rules[:i+1]
	}
	return append(slices.Clip(rules), defaultRule)
}

// connectionRule returns the rule for non-HTTP ports: the first rule that matches every call and has a split,
// or else the default rule.
func connectionRule(rules []RoutingRule) RoutingRule {
	for _, r := range rules {
		if len(r.Spec.Match) == 0 && len(r.Spec.Split) > 0 {
			return r
		}
	}
	return defaultRule
}

func hasTimeout(r RoutingRule) bool {
	return r.Spec.Timeout != "" || (r.Spec.Retries != nil && r.Spec.Retries.PerTryTimeout != "")
}

func rulePaths(rules []RoutingRule) []intent.Path {
	var out []intent.Path
	for _, r := range rules {
		out = append(out, r.Path)
	}
	return out
}
