package generate

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/wrapperspb"
	networking "istio.io/api/networking/v1alpha3"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addVirtualServices adds the routes for sidecars. Each caller namespace gets VirtualServices for the global
// name and the alias, visible only in that namespace. On clusters that run the service, the service's namespace
// gets a VirtualService for the Kubernetes name, visible to all namespaces that may call the service.
func addVirtualServices(s *plan.Service, out output) {
	for _, e := range s.Entries {
		add := func(role naming.Role, routes *plan.RouteTable) {
			if routes != nil {
				spec := virtualService(routes)
				spec.ExportTo = []string{"."}
				out.add(resource.VirtualService, e.VisibleTo, role, spec, slices.Concat(s.RoutingRules, e.Clients)...)
			}
		}
		add(roleMain, e.Routes)
		add(roleKubernetesAlias, e.AliasRoutes)
	}
	if s.Routes != nil {
		out.add(resource.VirtualService, s.Namespace, roleService, virtualService(s.Routes), s.RoutingRules...)
	}
}

func virtualService(t *plan.RouteTable) *networking.VirtualService {
	spec := &networking.VirtualService{Hosts: t.Hosts, ExportTo: t.ExportTo, Http: httpRoutes(t.HTTP)}
	for _, r := range t.Connections {
		if len(r.ServerNames) > 0 {
			match := &networking.TLSMatchAttributes{Port: uint32(r.Port), SniHosts: r.ServerNames, SourceNamespace: r.SourceNamespace}
			spec.Tls = append(spec.Tls, &networking.TLSRoute{
				Match: []*networking.TLSMatchAttributes{match},
				Route: routeDestinations(r.Destinations),
			})
		} else {
			match := &networking.L4MatchAttributes{Port: uint32(r.Port), SourceNamespace: r.SourceNamespace}
			spec.Tcp = append(spec.Tcp, &networking.TCPRoute{
				Match: []*networking.L4MatchAttributes{match},
				Route: routeDestinations(r.Destinations),
			})
		}
	}
	return spec
}

// routeDestinations converts to into Istio route destinations. It omits the weight if there is only one
// destination.
func routeDestinations(to []plan.Destination) []*networking.RouteDestination {
	var out []*networking.RouteDestination
	for _, d := range to {
		out = append(out, &networking.RouteDestination{Destination: destination(d), Weight: int32(d.Weight)})
	}
	if len(out) == 1 {
		out[0].Weight = 0
	}
	return out
}

func destination(d plan.Destination) *networking.Destination {
	return &networking.Destination{Host: d.Host, Subset: d.Subset, Port: &networking.PortSelector{Number: uint32(d.Port)}}
}

func httpRoutes(routes []plan.HTTPRoute) []*networking.HTTPRoute {
	var out []*networking.HTTPRoute
	for i := range routes {
		out = append(out, httpRoute(&routes[i]))
	}
	return out
}

func httpRoute(r *plan.HTTPRoute) *networking.HTTPRoute {
	s := r.Spec
	route := &networking.HTTPRoute{
		Timeout: protoDuration(s.Timeout), Retries: httpRetries(s.Retries), Fault: httpFault(s.Fault),
		Headers: httpHeaders(s.Headers), CorsPolicy: corsPolicy(s.CORS),
	}
	if r.Path != "" {
		route.Name = r.Path.Name()
	}
	for _, m := range r.Matches {
		route.Match = append(route.Match, httpMatch(&m))
	}
	for _, d := range routeDestinations(r.Destinations) {
		route.Route = append(route.Route, &networking.HTTPRouteDestination{Destination: d.Destination, Weight: d.Weight})
	}
	if s.Rewrite != nil {
		route.Rewrite = &networking.HTTPRewrite{Uri: s.Rewrite.Path, Authority: s.Rewrite.Authority}
	}
	if d := s.Redirect; d != nil {
		route.Redirect = &networking.HTTPRedirect{Uri: d.Path, Authority: d.Authority, Scheme: d.Scheme, RedirectCode: uint32(d.Status)}
	}
	if r.Mirror != nil {
		route.Mirror = destination(*r.Mirror)
		if s.Mirror.Percent > 0 {
			route.MirrorPercentage = &networking.Percent{Value: s.Mirror.Percent}
		}
	}
	return route
}

func httpMatch(m *plan.RouteMatch) *networking.HTTPMatchRequest {
	match := &networking.HTTPMatchRequest{
		Headers: stringMatches(m.Headers), QueryParams: stringMatches(m.QueryParams), Method: methodMatch(m.Methods),
		Port: uint32(m.Port), SourceNamespace: m.SourceNamespace, SourceLabels: m.SourceLabels,
	}
	if m.Path != (v1.StringMatch{}) {
		match.Uri = stringMatch(m.Path)
	}
	return match
}

func stringMatch(m v1.StringMatch) *networking.StringMatch {
	switch {
	case m.Exact != "":
		return &networking.StringMatch{MatchType: &networking.StringMatch_Exact{Exact: m.Exact}}
	case m.Prefix != "":
		return &networking.StringMatch{MatchType: &networking.StringMatch_Prefix{Prefix: m.Prefix}}
	}
	return &networking.StringMatch{MatchType: &networking.StringMatch_Regex{Regex: m.Regex}}
}

func stringMatches(m map[string]v1.StringMatch) map[string]*networking.StringMatch {
	if len(m) == 0 {
		return nil
	}
	out := map[string]*networking.StringMatch{}
	for name, value := range m {
		out[name] = stringMatch(value)
	}
	return out
}

// methodMatch matches one method exactly, or several by a regular expression.
func methodMatch(methods []string) *networking.StringMatch {
	if len(methods) == 0 {
		return nil
	}
	if len(methods) == 1 {
		return stringMatch(v1.StringMatch{Exact: methods[0]})
	}
	quoted := make([]string, len(methods))
	for i, m := range methods {
		quoted[i] = regexp.QuoteMeta(m)
	}
	return stringMatch(v1.StringMatch{Regex: strings.Join(quoted, "|")})
}

func httpRetries(r *v1.Retries) *networking.HTTPRetry {
	if r == nil {
		return nil
	}
	out := &networking.HTTPRetry{Attempts: int32(r.Attempts)}
	if r.Attempts > 0 { // without attempts, Istio rejects the other fields
		out.PerTryTimeout = protoDuration(r.PerTryTimeout)
		out.RetryOn = r.RetryOn
	}
	return out
}

func httpFault(f *v1.Fault) *networking.HTTPFaultInjection {
	if f == nil {
		return nil
	}
	out := &networking.HTTPFaultInjection{}
	if d := f.Delay; d != nil {
		out.Delay = &networking.HTTPFaultInjection_Delay{
			Percentage:    &networking.Percent{Value: d.Percent},
			HttpDelayType: &networking.HTTPFaultInjection_Delay_FixedDelay{FixedDelay: protoDuration(d.Duration)},
		}
	}
	if a := f.Abort; a != nil {
		out.Abort = &networking.HTTPFaultInjection_Abort{
			Percentage: &networking.Percent{Value: a.Percent},
			ErrorType:  &networking.HTTPFaultInjection_Abort_HttpStatus{HttpStatus: int32(a.Status)},
		}
	}
	return out
}

func httpHeaders(h *v1.Headers) *networking.Headers {
	if h == nil {
		return nil
	}
	change := func(c *v1.HeaderChange) *networking.Headers_HeaderOperations {
		if c == nil {
			return nil
		}
		return &networking.Headers_HeaderOperations{
			Set:    escapeHeaderValues(c.Set),
			Add:    escapeHeaderValues(c.Add),
			Remove: slices.Clone(c.Remove),
		}
	}
	return &networking.Headers{Request: change(h.Request), Response: change(h.Response)}
}

// escapeHeaderValues escapes percent signs so that header values are taken literally. Envoy treats %NAME% as a
// variable, and rejects the whole route table if the variable is unknown.
func escapeHeaderValues(headers map[string]string) map[string]string {
	escaped := maps.Clone(headers)
	for name, value := range headers {
		escaped[name] = strings.ReplaceAll(value, "%", "%%")
	}
	return escaped
}

func corsPolicy(c *v1.CORS) *networking.CorsPolicy {
	if c == nil {
		return nil
	}
	out := &networking.CorsPolicy{
		AllowMethods: slices.Clone(c.AllowMethods), AllowHeaders: slices.Clone(c.AllowHeaders),
		ExposeHeaders: slices.Clone(c.ExposeHeaders), MaxAge: protoDuration(c.MaxAge),
	}
	for _, o := range c.AllowOrigins {
		out.AllowOrigins = append(out.AllowOrigins, stringMatch(o))
	}
	if c.AllowCredentials {
		out.AllowCredentials = wrapperspb.Bool(true)
	}
	return out
}
