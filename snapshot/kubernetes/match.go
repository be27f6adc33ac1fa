package kubernetes

import (
	"cmp"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// matches translates a route's matches, producing one Gateway API match per HTTP method.
func (t *Translation) matches(blocks []plan.RouteMatch) []gatewayv1.HTTPRouteMatch {
	var out []gatewayv1.HTTPRouteMatch
	if len(blocks) == 0 && (t.usesRegex || t.PathPrefix != "") { // the API server would fill in the prefix "/"
		blocks = []plan.RouteMatch{{}}
	}
	for _, m := range blocks {
		match := gatewayv1.HTTPRouteMatch{Path: t.path(m.Path)}
		for _, c := range t.valueMatches(m.Headers, 4096) {
			match.Headers = append(match.Headers, gatewayv1.HTTPHeaderMatch{
				Type:  new(gatewayv1.HeaderMatchType(c.match)),
				Name:  c.name,
				Value: c.value,
			})
		}
		for _, c := range t.valueMatches(m.QueryParams, 1024) {
			match.QueryParams = append(match.QueryParams, gatewayv1.HTTPQueryParamMatch{
				Type:  new(gatewayv1.QueryParamMatchType(c.match)),
				Name:  c.name,
				Value: c.value,
			})
		}
		for _, match.Method = range t.methods(m.Methods) {
			out = append(out, match)
		}
	}
	t.require(len(out) <= maxRuleMatches)
	return out
}

// path translates an exact path or the prefix "/". Other prefixes can't be translated, because Istio compares
// characters while the Gateway API compares path elements. Neither can a regular expression, because the API
// ranks it below the prefix "/", so no call would reach it. For a waypoint, all prefixes and regular
// expressions are instead translated to regular expressions.
func (t *Translation) path(m v1.StringMatch) *gatewayv1.HTTPPathMatch {
	if t.usesRegex && m.Exact == "" {
		pattern := cmp.Or(m.Regex, regexp.QuoteMeta(m.Prefix)+".*")
		t.require(len(pattern) <= 1024)
		return &gatewayv1.HTTPPathMatch{Type: new(gatewayv1.PathMatchRegularExpression), Value: &pattern}
	}
	if m == (v1.StringMatch{}) || m.Prefix == "/" {
		return &gatewayv1.HTTPPathMatch{Type: new(gatewayv1.PathMatchPathPrefix), Value: new(cmp.Or(t.PathPrefix, "/"))}
	}
	t.require(isRoutePath(m.Exact) && t.PathPrefix == "") // an exact path could belong to another service
	return &gatewayv1.HTTPPathMatch{Type: new(gatewayv1.PathMatchExact), Value: new(m.Exact)}
}

// hasPathPattern reports whether r matches paths by a regular expression or by a prefix other than "/".
func hasPathPattern(r plan.HTTPRoute) bool {
	return slices.ContainsFunc(r.Matches, func(m plan.RouteMatch) bool { return len(m.Path.Prefix) > 1 || m.Path.Regex != "" })
}

var routePathRE = regexp.MustCompile(`^/(?:[-A-Za-z0-9/._~!$&'()*+,;=:@]|%[0-9a-fA-F]{2})*$`)

// isRoutePath reports whether the Gateway API accepts a path in a match or a
// rewrite.
func isRoutePath(s string) bool {
	if len(s) > 1024 || !routePathRE.MatchString(s) {
		return false
	}
	isInPath := func(part string) bool { return strings.Contains(s+"/", part) }
	return !strings.Contains(s, "//") && !slices.ContainsFunc([]string{"/./", "/../", "%2f", "%2F"}, isInPath)
}

// A valueMatch is the value that a header or query parameter must have.
type valueMatch struct {
	name  gatewayv1.HTTPHeaderName
	match string // Exact or RegularExpression
	value string
}

var (
	headerNameRE = regexp.MustCompile("^[A-Za-z0-9!#$%&'*+.^_`|~-]{1,256}$")
	// headerValueRE matches the values that the API always accepts: printable ASCII words separated by single
	// spaces.
	headerValueRE = regexp.MustCompile(`^[!-~]+([\t ]?[!-~]+)*$`)
)

// valueMatches translates the matches of headers or query parameters.
func (t *Translation) valueMatches(of map[string]v1.StringMatch, maxValue int) []valueMatch {
	var out []valueMatch
	seen := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(of)) {
		c := valueMatch{name: gatewayv1.HTTPHeaderName(name), match: "Exact", value: of[name].Exact}
		if regex := of[name].Regex; regex != "" {
			c.match = "RegularExpression"
			c.value = regex
		}
		same := strings.ToLower(name) // the API ignores case
		t.require(headerNameRE.MatchString(name) && !seen[same])
		t.require(len(c.value) <= maxValue && headerValueRE.MatchString(c.value))
		seen[same] = true
		out = append(out, c)
	}
	t.require(len(out) <= maxConditions)
	return out
}

var routeMethods = []string{"GET", "HEAD", "POST", "PUT", "DELETE", "CONNECT", "OPTIONS", "TRACE", "PATCH"}

// methods translates a match's HTTP methods. A nil element matches any method.
func (t *Translation) methods(methods []string) []*gatewayv1.HTTPMethod {
	if len(methods) == 0 {
		return []*gatewayv1.HTTPMethod{nil}
	}
	var out []*gatewayv1.HTTPMethod
	for _, method := range methods {
		t.require(slices.Contains(routeMethods, method))
		out = append(out, new(gatewayv1.HTTPMethod(method)))
	}
	return out
}

// keepsOrder reports whether the Gateway API would route every call to the first rule that matches it. The API
// ignores the order of the rules and prefers the most specific match. Each rule is a list of matches, and an
// empty list matches every call.
func keepsOrder(rules [][]gatewayv1.HTTPRouteMatch) bool {
	for i, before := range rules {
		for _, after := range rules[i+1:] {
			for _, a := range matchesOrAny(before) {
				for _, b := range matchesOrAny(after) {
					if slices.Compare(precedence(a), precedence(b)) < 0 && !areDisjoint(a, b) {
						return false
					}
				}
			}
		}
	}
	return true
}

func matchesOrAny(matches []gatewayv1.HTTPRouteMatch) []gatewayv1.HTTPRouteMatch {
	if len(matches) == 0 {
		return []gatewayv1.HTTPRouteMatch{{}}
	}
	return matches
}

// precedence returns the values that the API compares, in order, to find the most specific match. Paths here
// are either exact or match everything. Two different exact paths need no ordering, because no call can match
// both.
func precedence(m gatewayv1.HTTPRouteMatch) []int {
	rank := []int{0, 0, len(m.Headers), len(m.QueryParams)}
	if exactPath(m) != "" {
		rank[0] = math.MaxInt
	} else if m.Path != nil && *m.Path.Type == gatewayv1.PathMatchRegularExpression {
		rank[0] = len(*m.Path.Value) // Istio tries longer ones first
	}
	if m.Method != nil {
		rank[1] = 1
	}
	return rank
}

func exactPath(m gatewayv1.HTTPRouteMatch) string {
	if m.Path == nil || *m.Path.Type != gatewayv1.PathMatchExact {
		return ""
	}
	return *m.Path.Value
}

// areDisjoint reports whether it is certain that no call satisfies both matches.
func areDisjoint(a, b gatewayv1.HTTPRouteMatch) bool {
	p := exactPath(a)
	q := exactPath(b)
	if p != "" && q != "" && p != q {
		return true
	}
	if a.Method != nil && b.Method != nil && *a.Method != *b.Method {
		return true
	}
	exact := map[string]string{}
	for _, h := range a.Headers {
		if *h.Type == gatewayv1.HeaderMatchExact {
			exact[strings.ToLower(string(h.Name))] = h.Value
		}
	}
	return slices.ContainsFunc(b.Headers, func(h gatewayv1.HTTPHeaderMatch) bool {
		value, ok := exact[strings.ToLower(string(h.Name))]
		return ok && *h.Type == gatewayv1.HeaderMatchExact && value != h.Value
	})
}
