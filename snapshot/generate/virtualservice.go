package generate

import (
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addVirtualServices adds the VirtualServices that route calls as the routing rules say.
// They also route calls to the Kubernetes name to the global name, where the service does
// not run, so that every call has the global name's SNI, which the gateways accept.
// (Endpoints for the Kubernetes name would get the SNI of the Kubernetes name. With the
// global name's SNI in its DestinationRule, proxies would track load and ejections of the
// same endpoints twice.)
//
// Each caller namespace has a VirtualService for the global name and the Kubernetes name,
// which only that namespace sees. Where the service runs, its namespace has one for the
// Kubernetes name, which all namespaces see. Without routing rules there is none for the
// global name or the Kubernetes name, so that users can write their own as an Istio
// resource.
func addVirtualServices(p *servicePlan, out *output) {
	for _, e := range p.hostEntries() {
		if len(e.clients) == 0 {
			continue // a gateway routes connections by their SNI
		}
		p.checkFailover(&e, out)
		hosts, r := []string{p.host}, roleMain
		if len(p.rules) == 0 {
			hosts, r = nil, roleKubernetesAlias
		}
		if old := p.kubernetesAlias(); old != "" {
			hosts = append(hosts, old)
		}
		if spec := p.virtualService(hosts, []callerLocation{e.callerLocation(p)}, out); spec != nil {
			spec.ExportTo = []string{"."}
			origins := append(p.rulePaths(), e.clients...)
			out.configs = append(out.configs, p.newConfig(resource.VirtualService, e.visibleTo, p.inbound.Path, r, spec, origins...))
		}
	}
	if !p.serves || len(p.rules) == 0 || p.ambient.isServed() {
		return
	}
	hosts := []string{p.kubernetesHost()}
	if !p.spec.IsHTTP() && slices.ContainsFunc(p.ports, isTLS) {
		// TLS is routed by its server name only, and callers may use a shorter one.
		hosts = append(hosts, p.spec.ServiceName+"."+p.namespace+".svc", p.spec.ServiceName+"."+p.namespace)
	}
	if spec := p.virtualService(hosts, p.kubernetesHostLocations(), out); spec != nil {
		out.configs = append(out.configs, p.newConfig(resource.VirtualService, p.namespace, p.inbound.Path, roleService, spec, p.rulePaths()...))
	}
}

// virtualService returns the routes for hosts, the first of which is the one that
// the locations call. It is nil when there is nothing to route. The last location is
// the broadest: its routes are not repeated for the others.
func (p *servicePlan) virtualService(hosts []string, from []callerLocation, out *output) *networking.VirtualService {
	if len(hosts) == 0 {
		return nil
	}
	spec := &networking.VirtualService{Hosts: hosts}
	for _, port := range p.ports {
		number := uint32(port.Port)
		switch {
		case port.Protocol.IsHTTP():
			spec.Http = append(spec.Http, p.httpRoutesFrom(from, port, out)...)
		case port.Protocol == "UDP":
			// Istio routes no datagrams.
		case isTLS(port):
			names := p.tlsHosts(hosts)
			for _, c := range p.connectionRoutes(from, port, out) {
				if len(names) == 0 {
					continue
				}
				spec.Tls = append(spec.Tls, &networking.TLSRoute{
					Match: []*networking.TLSMatchAttributes{{Port: number, SniHosts: names, SourceNamespace: c.namespace}},
					Route: c.to,
				})
			}
		default:
			for _, c := range p.connectionRoutes(from, port, out) {
				spec.Tcp = append(spec.Tcp, &networking.TCPRoute{
					Match: []*networking.L4MatchAttributes{{Port: number, SourceNamespace: c.namespace}},
					Route: c.to,
				})
			}
		}
	}
	if len(spec.Http)+len(spec.Tls)+len(spec.Tcp) == 0 {
		return nil
	}
	return spec
}

func isTLS(port intent.ServicePort) bool { return port.Protocol == "TLS" || port.Protocol == "HTTPS" }

// sourceNamespace returns the namespace to which a route must be limited, or "".
func (l callerLocation) sourceNamespace() string {
	if l.isShared {
		return l.namespace
	}
	return ""
}

// problemOutput returns the output for problems of calls from a location. It discards those
// of callers that no intent declares: any caller outside the mesh, and any
// namespace that happens to see a shared VirtualService.
func (l callerLocation) problemOutput(out *output) *output {
	if l.isOutsideMesh || l.isShared && l.namespace == "" {
		return &output{}
	}
	return out
}

// tlsHosts returns the hosts that need a TLS route. Without a routing rule for
// connections, the global name and the Kubernetes name need none: proxies then accept any
// server name at their addresses, and a route would accept only the listed ones.
func (p *servicePlan) tlsHosts(hosts []string) []string {
	if p.connectionRule() != nil {
		return hosts
	}
	return slices.DeleteFunc(slices.Clone(hosts), func(h string) bool { return h != p.kubernetesAlias() })
}

// connectionRule returns the routing rule for ports on which proxies don't parse
// HTTP: the first one that matches every call and has a split. It may be nil.
func (p *servicePlan) connectionRule() *routingRule {
	for i, r := range p.rules {
		if len(r.spec.Match) == 0 && len(r.spec.Split) > 0 {
			return &p.rules[i]
		}
	}
	return nil
}

// A connectionRoute says where connections from a namespace go; "" is any
// namespace.
type connectionRoute struct {
	namespace string
	to        []*networking.RouteDestination
}

// connectionRoutes returns the routes of a port on which proxies don't parse HTTP. The
// last location is the broadest.
func (p *servicePlan) connectionRoutes(from []callerLocation, port intent.ServicePort, out *output) []connectionRoute {
	var routes []connectionRoute
	for _, caller := range from {
		routes = append(routes, connectionRoute{caller.sourceNamespace(), p.connectionDestinations(caller, port, caller.problemOutput(out))})
	}
	general := routes[len(routes)-1]
	same := func(c connectionRoute) bool {
		return c.namespace != general.namespace && slices.EqualFunc(c.to, general.to, func(a, b *networking.RouteDestination) bool { return proto.Equal(a, b) })
	}
	return slices.DeleteFunc(routes, same)
}

// connectionDestinations returns where a port's connections from a location go.
func (p *servicePlan) connectionDestinations(caller callerLocation, port intent.ServicePort, out *output) []*networking.RouteDestination {
	to := []destination{{host: caller.host, weight: 100}}
	if r := p.connectionRule(); r != nil {
		to = p.destinations(caller, *r, out)
	}
	var route []*networking.RouteDestination
	for _, d := range to {
		route = append(route, &networking.RouteDestination{Destination: d.atPort(port.Port), Weight: d.routeWeight(len(to))})
	}
	return route
}

// atPort returns the destination with a port.
func (d destination) atPort(port int) *networking.Destination {
	return &networking.Destination{Host: d.host, Subset: d.subset, Port: &networking.PortSelector{Number: uint32(port)}}
}

// routeWeight returns the weight in a route, which is left out of a route with one
// destination.
func (d destination) routeWeight(of int) int32 {
	if of == 1 {
		return 0
	}
	return int32(d.weight)
}

// dropRewrites leaves out changes of what access points judge. A sidecar makes them before the service's
// policies see the call, and a waypoint afterwards: a rewrite could lead to what they deny.
func (p *servicePlan) dropRewrites(out *output) {
	judgesPaths := p.hasAccessPoint(func(ap *intent.AccessPointSpec) bool { _, paths := httpLimits(ap); return len(paths) > 0 })
	judgesHeader := func(name string) bool {
		return p.hasAccessPoint(func(ap *intent.AccessPointSpec) bool {
			return slices.ContainsFunc(ap.When, func(c intent.Condition) bool { return strings.EqualFold(c.Key, "request.headers["+name+"]") })
		})
	}
	for i, r := range p.rules {
		spec := *r.spec
		if w := spec.Rewrite; w != nil && (w.URI != "" && judgesPaths || w.Authority != "" && (judgesHeader("host") || judgesHeader(":authority"))) {
			spec.Rewrite = nil
		}
		if h := spec.Headers; h != nil && h.Request != nil &&
			slices.ContainsFunc(slices.Concat(slices.Collect(maps.Keys(h.Request.Set)), slices.Collect(maps.Keys(h.Request.Add)), h.Request.Remove), judgesHeader) {
			spec.Headers = &routing.Headers{Response: h.Response}
		}
		if spec.Rewrite != r.spec.Rewrite || spec.Headers != r.spec.Headers {
			out.problem(r.path, "requests are not rewritten: a waypoint checks access points first, so the rewritten request would get past them. Use a redirect, or keep the service and its clients on sidecars")
			p.rules[i].spec = &spec
		}
	}
}
