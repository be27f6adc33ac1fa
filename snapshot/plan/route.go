package plan

import (
	"cmp"
	"maps"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/topology"
)

// A RouteTable holds the routes for calls to Hosts. The first route that matches a call applies.
type RouteTable struct {
	Hosts       []string
	ExportTo    []string // the namespaces that may see a shared table; empty means all
	HTTP        []HTTPRoute
	Connections []ConnectionRoute
}

// An HTTPRoute is a routing rule as applied to one port and one set of callers.
type HTTPRoute struct {
	RoutingRule // its spec holds the actions, such as timeout and redirect

	Matches      []RouteMatch  // a call must satisfy one of these; if empty, every call matches
	Destinations []Destination // empty for a redirect
	Mirror       *Destination  // receives copies of the calls
}

// A RouteMatch holds the conditions that a call must satisfy. An empty field matches all calls.
type RouteMatch struct {
	Path                 v1.StringMatch
	Methods              []string
	Headers, QueryParams map[string]v1.StringMatch
	Port                 int
	SourceNamespace      string
	SourceLabels         map[string]string
}

// A ConnectionRoute routes connections to a non-HTTP port.
type ConnectionRoute struct {
	Port            int
	SourceNamespace string   // "" means any namespace
	ServerNames     []string // on a TLS port only
	Destinations    []Destination
}

// entryRoutes returns a caller namespace's routes for the global name and the alias. Without routing rules, the
// global name gets routes only if its entry alone is insufficient and no IstioResource already routes it.
//
// Calls to the alias are routed to the global name, so that proxies track each endpoint's load and ejections
// only once.
//
// The two names share a table, unless that would change the routes of connections: sidecars close a connection when
// its route appears or moves to another VirtualService, even if the destination is the same.
func entryRoutes(p *service, e *Entry, out *report) (global, alias *RouteTable) {
	var hosts []string
	caller := entryLocation(p, e)
	needsRoutes := caller.host != p.Host || (e.HasPodsAndGateways() && p.Locality.Mode != "local-first")
	if (len(p.rules) > 0 || needsRoutes) && !p.hasOwnVirtualService() {
		hosts = append(hosts, p.Host)
	}

	from := []callerLocation{caller}
	hasUnsplitConnections := hasConnectionPort(p.Ports) && connectionRule(p.rules) == defaultRule
	switch {
	case p.Alias() == "":
	case len(p.rules) == 0 || hasUnsplitConnections:
		alias = routeTable(p, []string{p.Alias()}, from, out)
	default:
		hosts = append(hosts, p.Alias())
	}
	return routeTable(p, hosts, from, out), alias
}

// hasConnectionPort reports whether proxies route the connections to one of ports, rather than its requests.
func hasConnectionPort(ports []v1.ServicePort) bool {
	return slices.ContainsFunc(ports, func(port v1.ServicePort) bool { return !port.Protocol.IsHTTP() && port.Protocol != "UDP" })
}

// kubernetesHostRoutes returns the sidecars' routes for the Kubernetes name on a cluster that runs the service.
// It returns nil if no routing rule applies and all calls stay on this cluster.
func kubernetesHostRoutes(p *service, out *report) *RouteTable {
	if p.isLeftOut(topology.RoutingPart) {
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
	if len(p.rules) > 0 && !p.IsHTTP && hasTLSPort(p.Ports) {
		// TLS is routed only by server name, and callers may use a shorter form of the name.
		hosts = append(hosts, p.Name+"."+p.Namespace+".svc", p.Name+"."+p.Namespace)
	}
	t := routeTable(p, hosts, from, out)
	if t != nil {
		t.ExportTo = admittedNamespaces(p)
	}
	return t
}

// admittedNamespaces returns the service's namespace and its clients' namespaces on this cluster. It returns
// nil if the intents may also allow callers from other namespaces.
func admittedNamespaces(p *service) []string {
	isOpen := slices.ContainsFunc(p.intents, func(o *intent.Object) bool { return !intent.RestrictsCallers(o) })
	hasAddresses := slices.ContainsFunc(p.clients, func(c Client) bool { return len(c.Spec.CIDRs) > 0 })
	isUnenforced := !p.spec.HasSidecar() || p.inRootNamespace()
	if isOpen || hasAddresses || isUnenforced {
		return nil
	}

	namespaces := []string{p.Namespace}
	for _, c := range p.Callers {
		namespaces = append(namespaces, c.Namespace)
	}
	return sorted.Unique(namespaces)
}

// routeTable returns the routes for hosts, or nil if there is nothing to route. The last location in from is
// the broadest, and its routes are not repeated for the other locations.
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
			// Istio does not route UDP.
		case port.Protocol.IsTLS():
			for _, route := range connectionRoutes(p, from, port, out) {
				route.ServerNames = tlsHosts(p, hosts, &route)
				if len(route.ServerNames) > 0 {
					t.Connections = append(t.Connections, route)
				}
			}
		default:
			for _, route := range connectionRoutes(p, from, port, out) {
				if !repeatsDefault(p, hosts[0], &route) {
					t.Connections = append(t.Connections, route)
				}
			}
		}
	}
	if len(t.HTTP)+len(t.Connections) == 0 {
		return nil
	}
	return t
}

// repeatsDefault reports whether no routing rule asks for route, and connections to host would go to the same
// destination without it. Adding such a route would only make sidecars close their open connections.
func repeatsDefault(p *service, host string, route *ConnectionRoute) bool {
	toHost := []Destination{{Host: host, Port: route.Port, Weight: 100}}
	return connectionRule(p.rules) == defaultRule && slices.Equal(route.Destinations, toHost)
}

// tlsHosts returns the hosts that need a TLS route. Without a routing rule for connections, the Kubernetes name
// needs no route, and the global name needs one only to apply weights. Unneeded routes are avoided because
// proxies without a route accept any server name at the host's addresses, whereas a route accepts only the
// listed names.
func tlsHosts(p *service, hosts []string, route *ConnectionRoute) []string {
	if connectionRule(p.rules) != defaultRule || (hosts[0] == p.Host && len(route.Destinations) > 1) {
		return hosts
	}
	return slices.DeleteFunc(slices.Clone(hosts), func(h string) bool { return h != p.Alias() })
}

// connectionRoutes returns the routes for a non-HTTP port.
func connectionRoutes(p *service, from []callerLocation, port v1.ServicePort, out *report) []ConnectionRoute {
	var routes []ConnectionRoute
	for _, caller := range from {
		to := destinations(p, caller, connectionRule(p.rules), caller.report(out))
		routes = append(routes, ConnectionRoute{
			Port:            port.Port,
			SourceNamespace: caller.sourceNamespace(),
			Destinations:    atPort(port.Port, to),
		})
	}
	general := routes[len(routes)-1]
	return slices.DeleteFunc(routes, func(r ConnectionRoute) bool {
		return r.SourceNamespace != general.SourceNamespace && slices.Equal(r.Destinations, general.Destinations)
	})
}

// httpRoutes returns the routes for an HTTP port. Each rule produces routes for the locations from which it can
// match. The rules are in the same order for every caller.
func httpRoutes(p *service, from []callerLocation, port v1.ServicePort, out *report) []HTTPRoute {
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

// equalExceptNamespace reports whether the route own, for namespace, equals the route general, for all callers,
// apart from being limited to that namespace.
func equalExceptNamespace(own, general *HTTPRoute, namespace string) bool {
	inNamespace := func(r HTTPRoute) HTTPRoute {
		r.Matches = slices.DeleteFunc(slices.Clone(r.Matches), func(m RouteMatch) bool {
			return cmp.Or(m.SourceNamespace, namespace) != namespace
		})
		for i := range r.Matches {
			r.Matches[i].SourceNamespace = ""
		}
		return r
	}
	return general != nil && reflect.DeepEqual(inNamespace(*own), inNamespace(*general))
}

// httpRoute returns the route for a routing rule, or nil when the rule can't match
// a call from the location.
func httpRoute(p *service, caller callerLocation, r RoutingRule, port v1.ServicePort, out *report) *HTTPRoute {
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

// httpMatches returns a route's match blocks, of which a call must satisfy one. Each block specifies the port,
// because the Kubernetes Service may have ports that no intent declares. Calls from outside the mesh are an
// exception: they arrive on the gateway's own port, and never come from a declared client.
func httpMatches(p *service, caller callerLocation, r RoutingRule, port v1.ServicePort) []RouteMatch {
	blocks := r.Spec.Match
	if len(blocks) == 0 {
		if caller.isOutsideMesh {
			return nil
		}
		blocks = []v1.Match{{}}
	}
	var out []RouteMatch
	for _, m := range blocks {
		for _, match := range sourceMatches(p, caller, r, m) {
			match.Headers = m.Headers
			match.QueryParams = m.QueryParams
			match.Methods = sorted.Unique(m.Methods)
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

// sourceMatches returns a match for each client that block lists and that calls from the given location. If
// block lists no clients, it returns a single match for all callers.
func sourceMatches(p *service, caller callerLocation, r RoutingRule, block v1.Match) []RouteMatch {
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
