package lint

import (
	"cmp"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// rewrittenRules finds the paths in client rules that a route replaces before the service's proxy checks them.
func rewrittenRules(st *state.State, service *intent.Object) (out []fault) {
	routes := rewritingRoutes(st, service)
	if len(routes) == 0 {
		return nil
	}
	for o := range st.List(intent.KindClientRule, service.Path) {
		rule := o.ClientRuleSpec()
		if rule.Action == v1.Allow && !topology.HasAllowList(st, st.Get(o.Path.Parent())) {
			continue
		}
		for _, path := range rule.Paths {
			if rewritten, route := findVoidRewrite(st, routes, o, path); route != "" {
				out = append(out, fault{
					Problem: plan.NewProblem(warning.ValueNeverMatches, o.Path,
						"the path %s never matches, because route %s rewrites it first, and rules see the rewritten path: write %s",
						path, route.Name(), rewritten),
					subject:   o.Path.Parent().Name() + " " + string(rule.Action) + " " + path,
					isExcused: service.ServiceSpec().Authorization == v1.AuthorizeOpen,
				})
			}
		}
	}
	return out
}

// rewritingRoutes returns all routes of a service in their order, or nil if none of them rewrites a path.
func rewritingRoutes(st *state.State, service *intent.Object) []plan.RoutingRule {
	for route := range topology.RulesOfService(st, service) {
		if rewrite := route.RouteSpec().Rewrite; rewrite != nil && rewrite.Path != "" {
			return plan.RoutingRules(st, topology.IntentsOfService(st, service))
		}
	}
	return nil
}

// findVoidRewrite returns what a path in a rule becomes, and the route that rewrites it. The route is "" if the rule can still match,
// or if the client has the same rule for the rewritten path, so that this one only covers callers that bypass the routes.
func findVoidRewrite(st *state.State, routes []plan.RoutingRule, rule *intent.Object, path string) (rewritten string, route intent.Path) {
	rewritten, route = rewritePath(routes, path)
	if route == "" {
		return "", ""
	}
	service, wanted := rule.Path.Service(), *rule.ClientRuleSpec()
	wanted.Paths = []string{rewritten}
	existing := topology.CallsOf(st, service, topology.RulesOfClient(st, rule.Path.Parent(), wanted.Action)...)
	if intent.Covers(existing, topology.CallsOf(st, service, &wanted)...) {
		return "", ""
	}
	return rewritten, route
}

// rewritePath returns the path to which one route rewrites every request that a rule's path matches. The route is "" if there is none.
func rewritePath(routes []plan.RoutingRule, path string) (rewritten string, route intent.Path) {
	literal := path[:strings.IndexAny(path+"*", "*{")]
	for _, r := range routes {
		mayTakeSome := len(r.Spec.Match) == 0
		for _, m := range r.Spec.Match {
			matched := cmp.Or(m.Path, &v1.StringMatch{})
			start := matched.Prefix + matched.Exact // one of them is ""
			takesAll := (matched.Prefix != "" && strings.HasPrefix(literal, start)) || matched.Exact == path
			isByPathAlone := len(m.Headers)+len(m.QueryParams)+len(m.Methods)+len(m.Clients) == 0
			replacement := cmp.Or(r.Spec.Rewrite, &v1.Rewrite{}).Path
			if takesAll && isByPathAlone && replacement != "" && (replacement == "/" || !strings.HasPrefix(path, replacement)) {
				return replacement + path[len(start):], r.Path
			}
			mayTakeSome = mayTakeSome || start == "" || takesAll || (literal != path && strings.HasPrefix(start, literal))
		}
		if mayTakeSome {
			break
		}
	}
	return "", ""
}
