package istiod

import (
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A RoutingObject is a VirtualService, DestinationRule, Sidecar, Gateway or ServiceEntry. Its hosts may be short
// names, and Gateways lists the Gateways as NAMESPACE/NAME instead of their selectors.
type RoutingObject struct {
	intent.RoutingFacts
	CreatedAt time.Time
	Selector  map[string]string
}

// parentsAnnotation marks the objects that istiod has converted from the Gateway API. Its value is a list of
// KIND/NAME.NAMESPACE.
const parentsAnnotation = "internal.istio.io/parents"

// servicesAnnotation lists the host names of a converted Gateway's Services.
const servicesAnnotation = "internal.istio.io/gateway-service"

// parseRoutingObject converts o to a [RoutingObject]. It returns false for other kinds.
func parseRoutingObject(snap *snapshot.Snapshot, t *resource.Type, o *Object, isManaged bool) (RoutingObject, bool) {
	kinds := []resource.TypeID{resource.VirtualService, resource.DestinationRule, resource.Sidecar, resource.Gateway, resource.ServiceEntry}
	if !slices.Contains(kinds, t.ID) {
		return RoutingObject{}, false
	}
	spec := t.NewSpec()
	if (protojson.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(o.Spec, spec) != nil {
		return RoutingObject{}, false // istiod prints only specs that it has decoded itself
	}

	r := RoutingObject{CreatedAt: o.Metadata.CreationTimestamp}
	r.Kind = t.Kind
	r.Namespace = o.Metadata.Namespace
	r.Name = o.Metadata.Name
	r.IsManaged = isManaged
	r.setParent(snap, o.Metadata.Annotations[parentsAnnotation])
	switch spec := spec.(type) {
	case *networking.VirtualService:
		r.setRoutes(spec)
	case *networking.DestinationRule:
		r.setRule(spec)
	case *networking.Sidecar:
		r.Selector = spec.GetWorkloadSelector().GetLabels()
		r.Hosts = importedHosts(spec)
	case *networking.Gateway:
		r.setGateway(spec, o.Metadata.Annotations[servicesAnnotation])
	case *networking.ServiceEntry:
		r.setEntry(spec)
	}

	r.HasSelector = len(r.Selector) > 0
	slices.Sort(r.ExportTo)
	return r, true
}

// setParent records the first of parents. An object counts as managed if Meshwright manages that parent.
func (r *RoutingObject) setParent(snap *snapshot.Snapshot, parents string) {
	first, _, _ := strings.Cut(parents, ",")
	dot := strings.LastIndexByte(first, '.')
	if dot < 0 {
		return
	}
	r.Parent = first[:dot]
	kind, name, _ := strings.Cut(r.Parent, "/")
	if t, ok := resource.TypeByGroupKind("gateway.networking.k8s.io", kind); ok && snap.Resources(t.ID).Get(first[dot+1:]+"/"+name) != nil {
		r.IsManaged = true
	}
}

// importedHosts returns the hosts of all of a Sidecar's egress listeners.
func importedHosts(spec *networking.Sidecar) (hosts []string) {
	if len(spec.Egress) == 0 {
		return []string{"*/*"}
	}
	for _, listener := range spec.Egress {
		hosts = append(hosts, listener.Hosts...)
	}
	return hosts
}

func (r *RoutingObject) setEntry(spec *networking.ServiceEntry) {
	r.Hosts = spec.Hosts
	r.ExportTo = spec.ExportTo
	for _, p := range spec.Ports {
		port := intent.EntryPort{Port: int(p.Number), IsHTTP: v1.Protocol(strings.ToUpper(p.Protocol)).IsHTTP()}
		if p.TargetPort != p.Number {
			port.TargetPort = int(p.TargetPort)
		}
		r.Ports = append(r.Ports, port)
	}
}

func (r *RoutingObject) setGateway(spec *networking.Gateway, services string) {
	r.Selector = spec.Selector
	for host := range strings.SplitSeq(services, ",") {
		if parts := strings.Split(host, "."); len(parts) > 2 {
			r.GatewayServices = append(r.GatewayServices, parts[1]+"/"+parts[0])
		}
	}
	for _, server := range spec.Servers {
		if hosts := resource.PassthroughWildcards(server); len(hosts) > 0 {
			r.Hosts = append(r.Hosts, hosts...)
			r.TLS = append(r.TLS, intent.PortTLS{Port: int(server.GetPort().GetNumber()), Mode: server.Tls.Mode.String()})
		}
	}
}

func (r *RoutingObject) setRoutes(spec *networking.VirtualService) {
	r.ExportTo = spec.ExportTo
	if len(spec.Gateways) == 0 || slices.Contains(spec.Gateways, "mesh") {
		r.Hosts = spec.Hosts
	}
	for _, gateway := range spec.Gateways {
		if strings.Contains(gateway, "/") {
			r.Gateways = append(r.Gateways, gateway)
		} else if gateway != "mesh" {
			r.Gateways = append(r.Gateways, r.Namespace+"/"+gateway)
		}
	}

	// addRoute records the destinations of one route.
	addRoute := func(to ...*networking.Destination) {
		r.HasPolicy = r.HasPolicy || len(to) != 1
		for _, d := range to {
			isOwnHost := slices.ContainsFunc(spec.Hosts, func(host string) bool { return r.isSameHost(host, d.GetHost()) })
			r.Destinations = append(r.Destinations, d.GetHost())
			r.HasPolicy = r.HasPolicy || d.GetSubset() != ""
			r.Diverts = r.Diverts || !isOwnHost
		}
	}

	hasDefaultRoute := len(spec.Http) == 0
	for _, route := range spec.Http {
		addRoute(destinationsOf(route.Route)...)
		rest := proto.CloneOf(route)
		rest.Name = ""
		rest.Match = nil
		rest.Route = nil
		r.HasPolicy = r.HasPolicy || proto.Size(rest) > 0
		diverts := len(route.Route) == 0 || route.Rewrite != nil || route.GetFault().GetAbort() != nil
		r.Diverts = r.Diverts || diverts
		hasDefaultRoute = hasDefaultRoute || len(route.Match) == 0 || slices.ContainsFunc(route.Match, matchesAllRequests)
	}
	for _, route := range spec.Tcp {
		addRoute(destinationsOf(route.Route)...)
	}
	for _, route := range spec.Tls {
		addRoute(destinationsOf(route.Route)...)
	}
	r.Diverts = r.Diverts || !hasDefaultRoute
	r.HasPolicy = r.HasPolicy || r.Diverts
}

// isSameHost reports whether two hosts are equal, or one is the short name of the other.
func (r *RoutingObject) isSameHost(a, b string) bool {
	suffix := "." + r.Namespace + ".svc."
	return a == b || strings.HasPrefix(a, b+suffix) || strings.HasPrefix(b, a+suffix)
}

func destinationsOf[T interface {
	GetDestination() *networking.Destination
}](routes []T) (out []*networking.Destination) {
	for _, route := range routes {
		out = append(out, route.GetDestination())
	}
	return out
}

func matchesAllRequests(m *networking.HTTPMatchRequest) bool {
	rest := proto.CloneOf(m)
	rest.Name = ""
	if m.GetUri().GetPrefix() == "/" {
		rest.Uri = nil
	}
	return proto.Size(rest) == 0
}

func (r *RoutingObject) setRule(spec *networking.DestinationRule) {
	r.Hosts = []string{spec.Host}
	r.ExportTo = spec.ExportTo
	r.HasSubsets = len(spec.Subsets) > 0
	r.Selector = spec.GetWorkloadSelector().GetMatchLabels()
	policy := spec.TrafficPolicy
	if policy == nil {
		return
	}

	modeOf := func(tls *networking.ClientTLSSettings) string {
		if tls == nil {
			return ""
		}
		return tls.Mode.String()
	}
	r.TLS = []intent.PortTLS{{Mode: modeOf(policy.Tls)}}
	for _, port := range policy.PortLevelSettings {
		r.TLS = append(r.TLS, intent.PortTLS{Port: int(port.GetPort().GetNumber()), Mode: modeOf(port.Tls)})
		port.Port = nil
		port.Tls = nil
		r.HasPolicy = r.HasPolicy || proto.Size(port) > 0
	}
	policy.Tls = nil
	policy.PortLevelSettings = nil
	r.HasPolicy = r.HasPolicy || proto.Size(policy) > 0
}
