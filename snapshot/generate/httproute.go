package generate

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/internal/intent"
)

// httpRoutes returns the routes of an HTTP port for calls from a location: one for
// each routing rule that can match there, in order, then the default route to the
// whole service. It stops after the first route that matches every call.
func (p *servicePlan) httpRoutes(caller callerLocation, port intent.ServicePort, out *output) []*networking.HTTPRoute {
	return p.httpRoutesFrom([]callerLocation{caller}, port, out)
}

// httpRoutesFrom is like httpRoutes for several locations, the last of which stands
// for all callers. It leaves out a route of another location that equals the one for
// all callers. The order of the rules is the same for every caller.
func (p *servicePlan) httpRoutesFrom(from []callerLocation, port intent.ServicePort, out *output) []*networking.HTTPRoute {
	var routes []*networking.HTTPRoute
	all := from[len(from)-1]
	for _, r := range append(slices.Clone(p.rules), routingRule{spec: &intent.RoutingRuleSpec{}}) { // the default comes last
		general := p.httpRoute(all, r, port, all.problemOutput(out))
		for _, caller := range from[:len(from)-1] {
			if own := p.httpRoute(caller, r, port, out); own != nil && !equalExceptNamespace(own, general, caller) {
				routes = append(routes, own)
			}
		}
		if general != nil {
			routes = append(routes, general)
		}
		if len(r.spec.Match) == 0 {
			break
		}
	}
	return routes
}

// equalExceptNamespace reports whether a location's route equals that of all callers, apart from
// the namespace to which it is limited.
func equalExceptNamespace(r, general *networking.HTTPRoute, caller callerLocation) bool {
	if general == nil {
		return false
	}
	a, b := proto.Clone(r).(*networking.HTTPRoute), proto.Clone(general).(*networking.HTTPRoute)
	b.Match = slices.DeleteFunc(b.Match, func(m *networking.HTTPMatchRequest) bool {
		return m.SourceNamespace != "" && m.SourceNamespace != caller.namespace
	})
	for _, m := range append(a.Match, b.Match...) {
		m.SourceNamespace = ""
	}
	return proto.Equal(a, b)
}

// httpRoute returns the route for a routing rule, or nil when the rule can't match
// a call from the location.
func (p *servicePlan) httpRoute(caller callerLocation, r routingRule, port intent.ServicePort, out *output) *networking.HTTPRoute {
	s := r.spec
	route := &networking.HTTPRoute{
		Name: r.name(), Match: p.httpMatches(caller, r, port), Timeout: protoDuration(s.Timeout),
		Retries: httpRetries(s.Retries), Fault: httpFault(s.Fault), Headers: httpHeaders(s.Headers), CorsPolicy: corsPolicy(s.CORS),
	}
	if len(s.Match) > 0 && len(route.Match) == 0 {
		return nil
	}
	if s.Rewrite != nil {
		route.Rewrite = &networking.HTTPRewrite{Uri: s.Rewrite.URI, Authority: s.Rewrite.Authority}
	}
	if d := s.Redirect; d != nil {
		route.Redirect = &networking.HTTPRedirect{Uri: d.URI, Authority: d.Authority, Scheme: d.Scheme, RedirectCode: uint32(d.Status)}
		return route
	}
	route.Route = httpDestinations(p.destinations(caller, r, out), port)
	if s.Mirror != nil {
		route.Mirror = p.mirrorDestination(caller, r, port, out)
		if s.Mirror.Percent > 0 && route.Mirror != nil {
			route.MirrorPercentage = &networking.Percent{Value: s.Mirror.Percent}
		}
	}
	return route
}

func httpDestinations(to []destination, port intent.ServicePort) []*networking.HTTPRouteDestination {
	var out []*networking.HTTPRouteDestination
	for _, d := range to {
		out = append(out, &networking.HTTPRouteDestination{Destination: d.atPort(port.Port), Weight: d.routeWeight(len(to))})
	}
	return out
}

// httpMatches returns the match blocks of a route; a call must satisfy one of them.
// Each names the port, because the Kubernetes service may have ports that no
// intent declares. Calls from outside the mesh arrive at the gateway's own port,
// and from no declared client.
func (p *servicePlan) httpMatches(caller callerLocation, r routingRule, port intent.ServicePort) []*networking.HTTPMatchRequest {
	blocks := r.spec.Match
	if len(blocks) == 0 {
		if caller.isOutsideMesh {
			return nil
		}
		blocks = []routing.Match{{}}
	}
	var out []*networking.HTTPMatchRequest
	for _, m := range blocks {
		for _, from := range p.sourceMatches(caller, r.path.Inbound(), m.Clients) {
			match := &networking.HTTPMatchRequest{
				Headers: stringMatches(m.Headers), QueryParams: stringMatches(m.QueryParams), Method: methodMatch(m.Methods),
				SourceNamespace: from.namespace, SourceLabels: from.labels,
			}
			if m.Path != nil {
				match.Uri = stringMatch(*m.Path)
			}
			if !caller.isOutsideMesh {
				match.Port = uint32(port.Port)
			}
			out = append(out, match)
		}
	}
	return out
}

// A sourceMatch says to which proxies a route applies: those of a namespace, with
// labels. An empty field matches all.
type sourceMatch struct {
	namespace string
	labels    map[string]string
}

// sourceMatches returns the clients of an inbound that a match block names and that call
// from the location. Without names it returns one match for all callers.
func (p *servicePlan) sourceMatches(caller callerLocation, inbound intent.Path, names []string) []sourceMatch {
	if len(names) == 0 {
		return []sourceMatch{{namespace: caller.sourceNamespace()}}
	}
	var out []sourceMatch
	for _, c := range p.clients {
		if caller.isOutsideMesh || c.path.Inbound() != inbound || !slices.Contains(names, c.path.Name()) || !c.runsHere {
			continue
		}
		key, value := intent.SplitLabel(c.spec.AppLabel)
		for _, ns := range c.namespaces {
			if caller.namespace != "" && caller.namespace != ns {
				continue
			}
			m := sourceMatch{labels: map[string]string{key: value}}
			if caller.isShared {
				m.namespace = ns
			}
			if !slices.ContainsFunc(out, func(o sourceMatch) bool { return o.namespace == m.namespace && maps.Equal(o.labels, m.labels) }) {
				out = append(out, m)
			}
		}
	}
	return out
}

// mirrorDestination returns where copies of calls go: to the nearest instances of a version,
// or to another inbound, of which the callers must be clients.
func (p *servicePlan) mirrorDestination(caller callerLocation, r routingRule, port intent.ServicePort, out *output) *networking.Destination {
	m := r.spec.Mirror
	if m.Version != nil {
		if to := p.reachableDestinations(caller, m.Version, ""); len(to) > 0 {
			return to[0].atPort(port.Port)
		}
		out.problem(r.path, "mirror: no instance of the version can be reached from here: nothing is mirrored")
		return nil
	}
	other := p.set.Get(r.spec.MirrorTarget(r.path))
	if other == nil {
		return nil // validation refuses such a rule
	}
	host, ports := p.hostOfInbound(other, caller)
	if host == "" {
		from := "namespace " + caller.namespace
		if caller.isOutsideMesh {
			from = "outside the mesh"
		}
		out.problem(r.path, "mirror: callers from %s can't reach %s from this cluster: declare them as its clients; nothing is mirrored", from, other.Path)
		return nil
	}
	to := destination{host: host}
	for _, candidate := range ports {
		if candidate.Port == port.Port && candidate.Protocol.IsHTTP() {
			return to.atPort(port.Port)
		}
	}
	for _, candidate := range ports {
		if candidate.Protocol.IsHTTP() {
			return to.atPort(candidate.Port)
		}
	}
	return nil // validation refuses such a rule
}

// hostOfInbound returns the host name and ports by which callers from a location reach
// another inbound. The name is "" when they can't: they must be among its clients.
// Calls from outside the mesh use its Kubernetes name, if it runs on this
// cluster.
func (p *servicePlan) hostOfInbound(other *intent.Object, caller callerLocation) (string, []intent.ServicePort) {
	target := newServicePlan(p.set, other, p.cluster, &output{})
	if caller.isOutsideMesh && target.serves {
		return target.kubernetesHost(), target.ports
	}
	if !slices.ContainsFunc(target.callers, func(c callerNamespace) bool { return c.namespace == caller.namespace }) {
		return "", nil
	}
	if target.serves && target.hasKubernetesHost() {
		return target.host, target.ports
	}
	for _, e := range target.hostEntries() {
		if e.visibleTo == caller.namespace {
			return target.host, target.ports
		}
	}
	return "", nil
}

func stringMatch(m routing.StringMatch) *networking.StringMatch {
	switch {
	case m.Exact != "":
		return &networking.StringMatch{MatchType: &networking.StringMatch_Exact{Exact: m.Exact}}
	case m.Prefix != "":
		return &networking.StringMatch{MatchType: &networking.StringMatch_Prefix{Prefix: m.Prefix}}
	}
	return &networking.StringMatch{MatchType: &networking.StringMatch_Regex{Regex: m.Regex}}
}

func stringMatches(m map[string]routing.StringMatch) map[string]*networking.StringMatch {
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
	methods = sortedUnique(methods)
	if len(methods) == 1 {
		return stringMatch(routing.StringMatch{Exact: methods[0]})
	}
	for i, m := range methods {
		methods[i] = regexp.QuoteMeta(m)
	}
	return stringMatch(routing.StringMatch{Regex: strings.Join(methods, "|")})
}

func httpRetries(r *routing.Retries) *networking.HTTPRetry {
	if r == nil {
		return nil
	}
	out := &networking.HTTPRetry{Attempts: int32(r.Attempts)}
	if r.Attempts > 0 { // without attempts, Istio refuses the other fields
		out.PerTryTimeout, out.RetryOn = protoDuration(r.PerTryTimeout), r.On
	}
	return out
}

func httpFault(f *routing.Fault) *networking.HTTPFaultInjection {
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

func httpHeaders(h *routing.Headers) *networking.Headers {
	if h == nil {
		return nil
	}
	change := func(c *routing.HeaderChange) *networking.Headers_HeaderOperations {
		if c == nil {
			return nil
		}
		return &networking.Headers_HeaderOperations{Set: maps.Clone(c.Set), Add: maps.Clone(c.Add), Remove: slices.Clone(c.Remove)}
	}
	return &networking.Headers{Request: change(h.Request), Response: change(h.Response)}
}

func corsPolicy(c *routing.CORS) *networking.CorsPolicy {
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
