package traffic

import (
	"cmp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// Delivers reports whether some calls that take w reach the service.
func Delivers(w response.Way) bool { return w.Possible && w.AbortedBy == "" }

// AlwaysAborts reports whether route answers each of its requests with an injected error.
func AlwaysAborts(route *plan.CallRoute) bool {
	return route.Spec != nil && route.Spec.Fault != nil && route.Spec.Fault.Abort != nil && route.Spec.Fault.Abort.Percent >= 100
}

// findAbortingRoute returns an aborting route if routes are certain to abort every request that access allows, and otherwise "".
// The requests are limited to the paths that begin with prefix.
func findAbortingRoute(routes []plan.CallRoute, access []response.Access, prefix string) (rule intent.Path) {
	// Permissions apply to the rewritten path, so they don't say which requests the caller sends.
	rewrites := func(r plan.CallRoute) bool {
		return r.Spec.RewritesPath() && !AlwaysAborts(&r)
	}
	if !slices.ContainsFunc(routes, func(r plan.CallRoute) bool { return AlwaysAborts(&r) }) || slices.ContainsFunc(routes, rewrites) {
		return ""
	}
	orElse := func(values []string, fallback string) []string {
		if len(values) == 0 {
			return []string{fallback}
		}
		return values
	}

	for _, a := range access {
		for _, p := range a.Allow {
			for _, method := range orElse(p.Methods, "") {
				for _, pattern := range orElse(p.Paths, prefix+"*") {
					if rule = abortingRouteOf(routes, method, pattern); rule == "" {
						return ""
					}
				}
			}
		}
	}
	return rule
}

// abortingRouteOf is like [findAbortingRoute], for the requests with method whose path matches pattern. method may be "" for any.
func abortingRouteOf(routes []plan.CallRoute, method, pattern string) intent.Path {
	for i := range routes {
		matches := admit.TruthOf(len(routes[i].Match) == 0)
		for _, m := range routes[i].Match {
			block := min(MatchMethod(&m, method), matchPathPattern(m.Path, pattern))
			if len(m.Headers)+len(m.QueryParams)+len(m.SourceLabels) > 0 {
				block = min(block, admit.Maybe)
			}
			matches = max(matches, block)
		}
		if matches != admit.Never && !AlwaysAborts(&routes[i]) {
			return ""
		}
		if matches == admit.Always {
			return routes[i].Rule
		}
	}
	return ""
}

// matchPathPattern reports whether m matches all, some or none of the paths that a rule's pattern matches.
func matchPathPattern(m v1.StringMatch, pattern string) admit.Truth {
	wildcard := strings.IndexAny(pattern, "*{")
	if wildcard < 0 {
		return admit.TruthOf(MatchesString(m, pattern))
	}

	prefix := cmp.Or(pattern[:wildcard], "/")
	switch {
	case m.Regex == ".*", m.Regex == "/.*":
		return admit.Always
	case m.Regex != "":
		return admit.Maybe
	case m.Exact == "" && strings.HasPrefix(prefix, m.Prefix):
		return admit.Always
	case strings.HasPrefix(m.Exact+m.Prefix, prefix): // one of them is ""
		return admit.Maybe
	}
	return admit.Never
}
