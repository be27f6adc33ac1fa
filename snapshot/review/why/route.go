package why

import (
	"strings"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// matchRoute reports whether q meets any of a route's match conditions. A route without conditions matches
// every request.
func matchRoute(q admit.Request, all []plan.RouteMatch) admit.Truth {
	result := admit.TruthOf(len(all) == 0)
	for i := range all {
		result = max(result, matchBlock(q, &all[i]))
	}
	return result
}

func matchBlock(q admit.Request, m *plan.RouteMatch) admit.Truth {
	result := traffic.MatchMethod(m, q.Method)
	if len(m.Headers)+len(m.SourceLabels) > 0 {
		result = min(result, admit.Maybe)
	}
	if q.Path == "" {
		if m.Path != (v1.StringMatch{}) || len(m.QueryParams) > 0 {
			return min(result, admit.Maybe)
		}
		return result
	}
	for name, match := range m.QueryParams {
		value, isPresent := parameterOf(q, name)
		result = min(result, admit.TruthOf(isPresent && traffic.MatchesString(match, value)))
	}
	return min(result, admit.TruthOf(traffic.MatchesString(m.Path, q.Path)))
}

// parameterOf returns the first value of a query parameter. Envoy matches it without decoding it.
func parameterOf(q admit.Request, name string) (value string, isPresent bool) {
	for pair := range strings.SplitSeq(q.Query, "&") {
		if key, value, _ := strings.Cut(pair, "="); key == name {
			return value, true
		}
	}
	return "", false
}

// rewritten returns the requests that q can become after rule's rewrite. rule may be nil. The match block that
// applies determines which part of the path is replaced.
func rewritten(q admit.Request, rule *v1.RouteSpec) (out []admit.Request) {
	if !rule.RewritesPath() || q.Path == "" {
		return []admit.Request{q}
	}

	blocks := rule.Match
	if len(blocks) == 0 {
		blocks = []v1.Match{{}}
	}
	for _, block := range blocks {
		m := plan.RouteMatch{
			Path:        v1.StringMatch{Prefix: "/"},
			Methods:     block.Methods,
			Headers:     block.Headers,
			QueryParams: block.QueryParams,
		}
		if block.Path != nil {
			m.Path = *block.Path
		}
		applies := matchBlock(q, &m)
		next := q
		if applies == admit.Never {
			continue
		}
		next.Path = rule.Rewrite.Path
		if m.Path.Prefix != "" {
			next.Path += q.Path[len(m.Path.Prefix):]
		}
		out = append(out, next)
		if applies == admit.Always && len(block.Clients) == 0 {
			break
		}
	}
	return out
}
