package plan

import (
	"cmp"
	"maps"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
)

// A RouteTable says where the calls to some hosts go. The first route that matches a call applies.
type RouteTable struct {
	Hosts       []string
	ExportTo    []string // limits a table that several namespaces share to these; empty means no limit
	HTTP        []HTTPRoute
	Connections []ConnectionRoute
}

// An HTTPRoute is a routing rule as it applies to some callers of a port.
type HTTPRoute struct {
	RoutingRule // its spec has the actions, such as timeout and redirect

	Matches      []RouteMatch  // a call must satisfy one of them; none: every call matches
	Destinations []Destination // none for a redirect
	Mirror       *Destination  // it gets copies of the calls
}

// A RouteMatch has the conditions that a call must satisfy. An empty field matches all calls.
type RouteMatch struct {
	Path                 routing.StringMatch
	Methods              []string
	Headers, QueryParams map[string]routing.StringMatch
	Port                 int
	SourceNamespace      string
	SourceLabels         map[string]string
}

// A ConnectionRoute says where connections go on a port where proxies don't parse HTTP.
type ConnectionRoute struct {
	Port            int
	SourceNamespace string   // "" is any namespace
	ServerNames     []string // on a TLS port only
	Destinations    []Destination
}

// entryRoutes returns the routes of a caller namespace for the global name and the alias.
// Without routing rules the global name has routes only if its entry alone would not do, and
// users have not written their own as an Istio resource.
//
// Calls to the alias are routed to the global name, so that proxies track the load and the ejections of each endpoint once.
func entryRoutes(p *service, e *Entry, out *report) *RouteTable {
	var hosts []string
	caller := entryLocation(p, e)
	needsRoutes := caller.host != p.Host || e.HasPodsAndGateways() && p.Locality.Mode != "local-first"
	if (len(p.rules) > 0 || needsRoutes) && !p.hasOwnVirtualService() {
		hosts = append(hosts, p.Host)
	}
	if alias := p.Alias(); alias != "" {
		hosts = append(hosts, alias)
	}
	return routeTable(p, hosts, []callerLocation{caller}, out)
}

// kubernetesHostRoutes returns the routes that sidecars have for the Kubernetes name where
// the service runs. There are none if no routing rule applies and all calls stay on this cluster.
func kubernetesHostRoutes(p *service, out *report) *RouteTable {
	if p.isLeftOut(state.RoutingPart) {
		return nil
	}
	if p.Ambient.IsServed() {
		return nil
	}
	from := kubernetesHostLocations(p, out)
	if len(p.rules) == 0 && !slices.ContainsFunc(from, func(l callerLocation) bool { return l.host != p.KubernetesHost }) {
		return nil
	}
	hosts := []string{p.KubernetesHost}
	if len(p.rules) > 0 && !p.IsHTTP && slices.ContainsFunc(p.Ports, func(port intent.ServicePort) bool { return port.Protocol.IsTLS() }) {
		// TLS is routed by its server name only, and callers may use a shorter one.
		hosts = append(hosts, p.Name+"."+p.Namespace+".svc", p.Name+"."+p.Namespace)
	}
	t := routeTable(p, hosts, from, out)
	if t != nil {
		t.ExportTo = admittedNamespaces(p)
	}
	return t
}

// admittedNamespaces returns the namespaces of the service and of its clients on this cluster.
// It returns nil if the intents may admit callers from other namespaces, too.
func admittedNamespaces(p *service) []string {
	isOpen := slices.ContainsFunc(p.intents, func(o *intent.Object) bool { return !intent.RestrictsCallers(o) })
	hasAddresses := slices.ContainsFunc(p.clients, func(c Client) bool { return len(c.Spec.CIDRs) > 0 })
	if isOpen || hasAddresses || !p.spec.HasSidecar() || p.inRootNamespace() {
		return nil
	}

	namespaces := []string{p.Namespace}
	for _, c := range p.Callers {
		namespaces = append(namespaces, c.Namespace)
	}
	return sorted.Unique(namespaces)
}

// routeTable returns the routes for hosts, or nil when there is nothing to route. The last
// location is the broadest: its routes are not repeated for the others.
func routeTable(p *service, hosts []string, from []callerLocation, out *report) *RouteTable {
	if len(hosts) == 0 {
		return nil
	}
	t := &RouteTable{Hosts: hosts}
	for _, port := range p.Ports {
		switch {
		case port.Protocol.IsHTTP():
			t.HTTP = append(t.HTTP, httpRoutes(p, from, port, out)...)
		case port.Protocol == "UDP":
			// Istio routes no datagrams.
		case port.Protocol.IsTLS():
			for _, route := range connectionRoutes(p, from, port, out) {
				if route.ServerNames = tlsHosts(p, hosts, &route); len(route.ServerNames) > 0 {
					t.Connections = append(t.Connections, route)
				}
			}
		default:
			t.Connections = append(t.Connections, connectionRoutes(p, from, port, out)...)
		}
	}
	if len(t.HTTP)+len(t.Connections) == 0 {
		return nil
	}
	return t
}

// tlsHosts returns the hosts that need a TLS route. Without a routing rule for connections,
// the Kubernetes name needs none, and the global name only for weights: proxies then accept any
// server name at their addresses, and a route would accept only the listed ones.
func tlsHosts(p *service, hosts []string, route *ConnectionRoute) []string {
	if connectionRule(p.rules) != defaultRule || hosts[0] == p.Host && len(route.Destinations) > 1 {
		return hosts
	}
	return slices.DeleteFunc(slices.Clone(hosts), func(h string) bool { return h != p.Alias() })
}

// connectionRoutes returns the routes of a port on which proxies don't parse HTTP.
func connectionRoutes(p *service, from []callerLocation, port intent.ServicePort, out *report) []ConnectionRoute {
	var routes []ConnectionRoute
	for _, caller := range from {
		to := destinations(p, caller, connectionRule(p.rules), caller.report(out))
		routes = append(routes, ConnectionRoute{Port: port.Port, SourceNamespace: caller.sourceNamespace(), Destinations: atPort(port.Port, to)})
	}
	general := routes[len(routes)-1]
	return slices.DeleteFunc(routes, func(r ConnectionRoute) bool {
		return r.SourceNamespace != general.SourceNamespace && slices.Equal(r.Destinations, general.Destinations)
	})
}

// httpRoutes returns the routes of an HTTP port: for each rule, those of the locations where it
// can match. The order of the rules is the same for every caller.
func httpRoutes(p *service, from []callerLocation, port intent.ServicePort, out *report) []HTTPRoute {
	var routes []HTTPRoute
	all := from[len(from)-1]
	for _, r := range httpRules(p.rules) {
		general := httpRoute(p, all, r, port, all.report(out))
		for _, caller := range from[:len(from)-1] {
			if own := httpRoute(p, caller, r, port, out); own != nil && !equalExceptNamespace(own, general, caller.namespace) {
				routes = append(routes, *own)
			}
		}
		if general != nil {
			routes = append(routes, *general)
		}
	}
	return routes
}

// equalExceptNamespace reports whether the route of a namespace equals that of all callers,
// apart from being limited to the namespace.
func equalExceptNamespace(own, general *HTTPRoute, namespace string) bool {
	inNamespace := func(r HTTPRoute) HTTPRoute {
		r.Matches = slices.DeleteFunc(slices.Clone(r.Matches), func(m RouteMatch) bool { return cmp.Or(m.SourceNamespace, namespace) != namespace })
		for i := range r.Matches {
			r.Matches[i].SourceNamespace = ""
		}
		return r
	}
	return general != nil && reflect.DeepEqual(inNamespace(*own), inNamespace(*general))
}

// httpRoute returns the route for a routing rule, or nil when the rule can't match
// a call from the location.
func httpRoute(p *service, caller callerLocation, r RoutingRule, port intent.ServicePort, out *report) *HTTPRoute {
	route := &HTTPRoute{RoutingRule: r, Matches: httpMatches(p, caller, r, port)}
	if len(r.Spec.Match) > 0 && len(route.Matches) == 0 {
		return nil
	}
	if r.Spec.Redirect == nil {
		route.Destinations = atPort(port.Port, destinations(p, caller, r, out))
		if r.Spec.Mirror != nil {
			route.Mirror = mirrorDestination(p, caller, r, port, out)
		}
	}
	return route
}

// httpMatches returns the match blocks of a route; a call must satisfy one of them.
// Each names the port, because the Kubernetes service may have ports that no
// intent declares. Calls from outside the mesh arrive at the gateway's own port,
// and from no declared client.
func httpMatches(p *service, caller callerLocation, r RoutingRule, port intent.ServicePort) []RouteMatch {
	blocks := r.Spec.Match
	if len(blocks) == 0 {
		if caller.isOutsideMesh {
			return nil
		}
		blocks = []routing.Match{{}}
	}
	var out []RouteMatch
	for _, m := range blocks {
		for _, match := range sourceMatches(p, caller, r, m) {
			match.Headers, match.QueryParams, match.Methods = m.Headers, m.QueryParams, sorted.Unique(m.Methods)
			if m.Path != nil {
				match.Path = *m.Path
			}
			if !caller.isOutsideMesh {
				match.Port = port.Port
			}
			out = append(out, match)
		}
	}
	return out
}

// sourceMatches returns a match for each client that a match block of a rule names and that calls
// from the location. Without names it returns one match for all callers.
func sourceMatches(p *service, caller callerLocation, r RoutingRule, block routing.Match) []RouteMatch {
	if len(block.Clients) == 0 {
		return []RouteMatch{{SourceNamespace: caller.sourceNamespace()}}
	}
	var out []RouteMatch
	for _, c := range p.clients {
		if caller.isOutsideMesh || !r.namesClient(block, &c) || !c.runsHere {
			continue
		}
		if c.PodLabels == "" { // a match without labels would apply to every caller
			continue
		}
		for _, ns := range c.Namespaces {
			if caller.namespace != "" && caller.namespace != ns {
				continue
			}
			m := RouteMatch{SourceLabels: Labels(c.PodLabels)}
			if caller.isShared {
				m.SourceNamespace = ns
			}
			if !slices.ContainsFunc(out, func(o RouteMatch) bool {
				return o.SourceNamespace == m.SourceNamespace && maps.Equal(o.SourceLabels, m.SourceLabels)
			}) {
				out = append(out, m)
			}
		}
	}
	return out
}
