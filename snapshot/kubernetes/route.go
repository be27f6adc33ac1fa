package kubernetes

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"

	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// Translation translates the planned routes of an ingress gateway or waypoint to the Gateway API's standard
// channel, as Istio interprets it. If anything can't be translated, or could behave differently, the
// translation is marked as lossy. A lossy translation must not be used, because calls would be routed
// differently than inside the mesh.
type Translation struct {
	Istio   *v1.IstioInstall // the Istio installation that reads the routes
	Service plan.Destination // the destination of the routes

	Namespace string // the service's namespace
	Domain    string // host name suffix for services in Namespace, such as ".shop.svc.cluster.local"

	GatewayPort   int  // the port that clients call
	TerminatesTLS bool // whether the gateway terminates TLS on GatewayPort

	// PathPrefix is set if the routes serve only part of their host's paths. The API itself gives precedence to
	// other routes' longer prefixes.
	PathPrefix string

	IsForWaypoint bool
	Versions      map[string]string // for a waypoint, the Service that represents each subset
	usesRegex     bool              // whether all non-exact paths are translated to regular expressions

	Lossy    bool
	Mirrored []string // the services that calls are mirrored to
}

// require marks the translation as lossy if ok is false.
func (t *Translation) require(ok bool) { t.Lossy = t.Lossy || !ok }

// requireIstio marks the translation as lossy unless the cluster supports Istio 1.minor. An ingress gateway also
// requires the cluster record to state the release, because its fallback to Istio's objects loses nothing.
func (t *Translation) requireIstio(minor int) {
	_, isStated := t.Istio.MinorRelease()
	t.require(t.Istio.Supports(minor) && (isStated || t.IsForWaypoint))
}

// These limits are safe in every release of the API. Later releases allow more.
const (
	maxRouteRules  = 16
	maxRuleMatches = 8
	maxConditions  = 16
)

// HTTPRules translates routes into the rules of an HTTPRoute.
func (t *Translation) HTTPRules(routes []plan.HTTPRoute) []gatewayv1.HTTPRouteRule {
	var rules []gatewayv1.HTTPRouteRule
	var matches [][]gatewayv1.HTTPRouteMatch
	t.usesRegex = t.IsForWaypoint && slices.ContainsFunc(routes, hasPathPattern)
	for _, r := range routes {
		t.require(hasStandardActions(r.Spec))
		rule := gatewayv1.HTTPRouteRule{Matches: t.matches(r.Matches), Filters: t.httpFilters(r)}
		if r.Spec.Redirect == nil {
			rule.BackendRefs = t.httpBackends(r.Destinations)
		}
		if timeout, err := time.ParseDuration(r.Spec.Timeout); err == nil {
			t.requireIstio(24)
			rule.Timeouts = &gatewayv1.HTTPRouteTimeouts{Request: new(kubernetesDuration(timeout))}
		}
		rules = append(rules, rule)
		matches = append(matches, rule.Matches)
	}
	t.require(len(rules) <= maxRouteRules && keepsOrder(matches))
	return rules
}

// hasStandardActions reports whether the API has a filter or field for each action of a rule.
func hasStandardActions(r *v1.RouteSpec) bool {
	return r.Retries == nil && r.Fault == nil && r.CORS == nil
}

// GRPCRules translates routes into the rules of a GRPCRoute. Mirrors are not translated, because Istio drops
// the whole route if the mirror's service does not exist.
func (t *Translation) GRPCRules(routes []plan.HTTPRoute) []gatewayv1.GRPCRouteRule {
	t.require(t.PathPrefix == "")
	var rules []gatewayv1.GRPCRouteRule
	var matches [][]gatewayv1.HTTPRouteMatch
	for _, r := range routes {
		hasHTTPOnlyAction := r.Spec.Redirect != nil || r.Spec.Rewrite != nil || r.Spec.Timeout != ""
		t.require(hasStandardActions(r.Spec) && !hasHTTPOnlyAction && r.Mirror == nil)
		rule := gatewayv1.GRPCRouteRule{BackendRefs: []gatewayv1.GRPCBackendRef{{BackendRef: t.backend(r.Destinations)}}}
		matches = append(matches, t.matches(r.Matches))
		for _, m := range matches[len(matches)-1] {
			rule.Matches = append(rule.Matches, t.grpcMatch(m))
		}
		request, response := t.headerFilters(r.Spec.Headers)
		if request != nil {
			rule.Filters = append(rule.Filters, gatewayv1.GRPCRouteFilter{
				Type:                  gatewayv1.GRPCRouteFilterRequestHeaderModifier,
				RequestHeaderModifier: request,
			})
		}
		if response != nil {
			rule.Filters = append(rule.Filters, gatewayv1.GRPCRouteFilter{
				Type:                   gatewayv1.GRPCRouteFilterResponseHeaderModifier,
				ResponseHeaderModifier: response,
			})
		}
		rules = append(rules, rule)
	}
	t.require(len(rules) <= maxRouteRules && keepsOrder(matches))
	return rules
}

var grpcPathRE = regexp.MustCompile(`^/([A-Za-z_][A-Za-z_0-9]*(?:\.[A-Za-z_][A-Za-z_0-9]*)*)/([A-Za-z_][A-Za-z_0-9]*)$`)

// grpcMatch translates a match. An exact path must be /service/method.
func (t *Translation) grpcMatch(m gatewayv1.HTTPRouteMatch) gatewayv1.GRPCRouteMatch {
	t.require(m.Method == nil && len(m.QueryParams) == 0)
	var out gatewayv1.GRPCRouteMatch
	if *m.Path.Type == gatewayv1.PathMatchExact {
		parts := grpcPathRE.FindStringSubmatch(*m.Path.Value)
		if parts == nil {
			t.Lossy = true
			return out
		}
		out.Method = &gatewayv1.GRPCMethodMatch{Type: new(gatewayv1.GRPCMethodMatchExact), Service: &parts[1], Method: &parts[2]}
	}
	for _, h := range m.Headers {
		out.Headers = append(out.Headers, gatewayv1.GRPCHeaderMatch{
			Type:  new(gatewayv1.GRPCHeaderMatchType(*h.Type)),
			Name:  gatewayv1.GRPCHeaderName(h.Name),
			Value: h.Value,
		})
	}
	return out
}

// httpBackends translates the destinations of a route. Only a waypoint can have several.
func (t *Translation) httpBackends(to []plan.Destination) (out []gatewayv1.HTTPBackendRef) {
	if !t.IsForWaypoint {
		return []gatewayv1.HTTPBackendRef{{BackendRef: t.backend(to)}}
	}
	t.require(len(to) <= maxConditions)
	for _, d := range to {
		out = append(out, gatewayv1.HTTPBackendRef{
			BackendRef: gatewayv1.BackendRef{BackendObjectReference: t.reference(d), Weight: new(int32(d.Weight))},
		})
	}
	return out
}

// backend translates a route's destination, which must be the whole service because the API has no subsets.
func (t *Translation) backend(to []plan.Destination) gatewayv1.BackendRef {
	if len(to) != 1 || to[0] != t.Service {
		t.Lossy = true
		return gatewayv1.BackendRef{}
	}
	return gatewayv1.BackendRef{BackendObjectReference: t.reference(to[0])}
}

// Backends is like backend, but for TCP and TLS routes.
func (t *Translation) Backends(to []plan.Destination) []gatewayv1.BackendRef {
	return []gatewayv1.BackendRef{t.backend(to)}
}

// reference translates a destination to a Kubernetes service, which must be in the
// service intent's namespace.
func (t *Translation) reference(to plan.Destination) gatewayv1.BackendObjectReference {
	name, ok := strings.CutSuffix(to.Host, t.Domain)
	if to.Subset != "" {
		name, ok = t.Versions[to.Subset]
	}
	t.require(ok)
	return gatewayv1.BackendObjectReference{
		Name: gatewayv1.ObjectName(name), Namespace: new(gatewayv1.Namespace(t.Namespace)),
		Port: new(gatewayv1.PortNumber(to.Port)),
	}
}

// httpFilters translates the actions of a route.
func (t *Translation) httpFilters(r plan.HTTPRoute) []gatewayv1.HTTPRouteFilter {
	var out []gatewayv1.HTTPRouteFilter
	request, response := t.headerFilters(r.Spec.Headers)
	if request != nil {
		out = append(out, gatewayv1.HTTPRouteFilter{Type: gatewayv1.HTTPRouteFilterRequestHeaderModifier, RequestHeaderModifier: request})
	}
	if response != nil {
		out = append(out, gatewayv1.HTTPRouteFilter{
			Type:                   gatewayv1.HTTPRouteFilterResponseHeaderModifier,
			ResponseHeaderModifier: response,
		})
	}
	if r.Spec.Redirect != nil {
		out = append(out, gatewayv1.HTTPRouteFilter{
			Type:            gatewayv1.HTTPRouteFilterRequestRedirect,
			RequestRedirect: t.redirect(r.Spec.Redirect),
		})
	}
	if r.Spec.Rewrite != nil {
		out = append(out, gatewayv1.HTTPRouteFilter{
			Type:       gatewayv1.HTTPRouteFilterURLRewrite,
			URLRewrite: t.rewrite(r.Spec.Rewrite, r.Matches),
		})
	}
	if r.Mirror != nil {
		out = append(out, gatewayv1.HTTPRouteFilter{
			Type:          gatewayv1.HTTPRouteFilterRequestMirror,
			RequestMirror: t.mirror(*r.Mirror, r.Spec.Mirror.Percent),
		})
	}
	return out
}

// redirect translates a redirect. If no scheme is specified, the API uses the gateway's port, while Istio uses
// the request's port. The results are guaranteed to match only if the port is the scheme's default, which the
// Location header omits.
func (t *Translation) redirect(d *v1.Redirect) *gatewayv1.HTTPRequestRedirectFilter {
	out := &gatewayv1.HTTPRequestRedirectFilter{
		StatusCode: new(cmp.Or(d.Status, 301)),
		Hostname:   t.hostname(d.Authority),
		Path:       t.fullPath(d.Path),
	}
	if *out.StatusCode > 302 {
		t.requireIstio(30)
	}
	if d.Scheme != "" {
		out.Scheme = new(d.Scheme)
	} else {
		defaultPort := 80
		if t.TerminatesTLS {
			defaultPort = 443
		}
		t.require(t.GatewayPort == defaultPort)
	}
	return out
}

// rewrite translates a rewrite. Istio replaces only the matched part of the path, which
// is the whole path if the match is exact.
func (t *Translation) rewrite(r *v1.Rewrite, blocks []plan.RouteMatch) *gatewayv1.HTTPURLRewriteFilter {
	isPart := func(m plan.RouteMatch) bool { return m.Path.Exact == "" }
	t.require(r.Path == "" || (len(blocks) > 0 && !slices.ContainsFunc(blocks, isPart)))
	return &gatewayv1.HTTPURLRewriteFilter{Hostname: t.hostname(r.Authority), Path: t.fullPath(r.Path)}
}

func (t *Translation) fullPath(path string) *gatewayv1.HTTPPathModifier {
	if path == "" {
		return nil
	}
	t.require(isRoutePath(path))
	return &gatewayv1.HTTPPathModifier{Type: gatewayv1.FullPathHTTPPathModifier, ReplaceFullPath: &path}
}

var preciseHostRE = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`)

// hostname translates an :authority value, which must be a plain host name because the API allows neither a
// port nor an IP address.
func (t *Translation) hostname(authority string) *gatewayv1.PreciseHostname {
	if authority == "" {
		return nil
	}
	_, err := netip.ParseAddr(authority)
	t.require(err != nil && len(authority) <= 253 && preciseHostRE.MatchString(authority))
	return new(gatewayv1.PreciseHostname(authority))
}

// mirror translates a mirror destination. If the mirror's service does not exist, Istio 1.26 and later drop
// only the mirror, but earlier releases drop the whole route.
func (t *Translation) mirror(to plan.Destination, percent float64) *gatewayv1.HTTPRequestMirrorFilter {
	t.requireIstio(26)
	out := &gatewayv1.HTTPRequestMirrorFilter{BackendRef: t.reference(to)}
	if percent > 0 {
		whole := math.Trunc(percent)
		t.require(whole == percent)
		out.Percent = new(int32(whole))
	}
	t.Mirrored = append(t.Mirrored, string(out.BackendRef.Name))
	return out
}

func (t *Translation) headerFilters(h *v1.Headers) (request, response *gatewayv1.HTTPHeaderFilter) {
	if h == nil {
		return nil, nil
	}
	return t.headerFilter(h.Request), t.headerFilter(h.Response)
}

// headerFilter translates header modifications. The API allows only one modification per header. It also has no
// way to escape a %, which Envoy would treat as the start of a variable.
func (t *Translation) headerFilter(h *v1.HeaderChange) *gatewayv1.HTTPHeaderFilter {
	if h == nil || len(h.Set)+len(h.Add)+len(h.Remove) == 0 {
		return nil
	}
	seen := map[string]bool{"host": true} // the host selects the route, and can't be changed here
	name := func(name string) gatewayv1.HTTPHeaderName {
		t.require(headerNameRE.MatchString(name) && !seen[strings.ToLower(name)])
		seen[strings.ToLower(name)] = true
		return gatewayv1.HTTPHeaderName(name)
	}
	headers := func(of map[string]string) []gatewayv1.HTTPHeader {
		var out []gatewayv1.HTTPHeader
		for _, n := range slices.Sorted(maps.Keys(of)) {
			t.require(len(of[n]) <= 4096 && headerValueRE.MatchString(of[n]) && !strings.Contains(of[n], "%"))
			out = append(out, gatewayv1.HTTPHeader{Name: name(n), Value: of[n]})
		}
		t.require(len(out) <= maxConditions)
		return out
	}
	out := &gatewayv1.HTTPHeaderFilter{Set: headers(h.Set), Add: headers(h.Add)}
	for _, n := range h.Remove {
		out.Remove = append(out.Remove, string(name(n)))
	}
	t.require(len(out.Remove) <= maxConditions)
	return out
}

// kubernetesDuration formats d, a whole number of milliseconds, in the API's duration format, which has no
// fractions.
func kubernetesDuration(d time.Duration) gatewayv1.Duration {
	var out strings.Builder
	for _, u := range []struct {
		unit time.Duration
		name string
	}{{time.Hour, "h"}, {time.Minute, "m"}, {time.Second, "s"}, {time.Millisecond, "ms"}} {
		if n := d / u.unit; n > 0 {
			fmt.Fprintf(&out, "%d%s", n, u.name)
			d %= u.unit
		}
	}
	return gatewayv1.Duration(out.String())
}
