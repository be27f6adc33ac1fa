package plan

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
)

// An Entry is the meaning of the global name in one namespace, and becomes a ServiceEntry.
// The DestinationRule and the VirtualService for the global name follow from it.
//
// Only one namespace sees each entry, because the global name means different things to a
// caller and to an east-west gateway. A caller may be routed to any cluster. A gateway
// must only route into its own cluster: if it knew other clusters' gateways for the
// global name, it would send calls in circles.
//
// On a cluster where the service runs, the global name leads to the service's Kubernetes
// name, by DNS, and so to the ClusterIP. An entry that selects pods (workloadSelector)
// would balance by pod, but it needs the pods' ports, and an intent may state only the
// Service's port. Kubernetes maps the port behind the ClusterIP. The pod's sidecar
// receives the bytes as the client sent them, so mutual TLS holds from client to pod,
// also through a gateway. The price is that calls to the global name inside a cluster are
// balanced by connection. Calls to the Kubernetes name are balanced by request.
//
// A gateway that has to tell versions apart needs the pods, and takes their ports from
// targetPort. A ServiceEntry selects pods of its own namespace only, so the gateway's
// entry is in the service's namespace, exported to the gateway's. istiod merges all
// endpoints of a host in one namespace, whoever sees them. So callers in the service's
// namespace then have their entry in the gateway's namespace, exported to them.
type Entry struct {
	Namespace    string // of the ServiceEntry
	VisibleTo    string // the namespace that sees it, in which the other objects for the global name are
	SelectsPods  bool   // proxies get each pod as an endpoint, not the Kubernetes name
	IsForGateway bool   // it is for the east-west gateway
	Endpoints    []Endpoint
	Clients      []intent.Path // that need it

	TLSMode       string // as in [intent.Management]
	LoadBalancing *routing.LoadBalancing
	Subsets       []Subset
	Routes        *RouteTable // for the global name and the alias; it may be nil
}

// findEntries lists the entries for the global name on this cluster, in the order of the
// namespaces that see them.
func findEntries(p *service) []Entry {
	if p.IsLocal && p.HasKubernetesHost() {
		return nil // the global name is the Kubernetes name, which needs no entry
	}
	if p.Ambient.IsServed() {
		return nil // all callers share one entry, which selects the pods
	}
	var out []Entry
	if p.EastWestGateway != nil {
		e := Entry{Namespace: p.EastWestGateway.Namespace, VisibleTo: p.EastWestGateway.Namespace, IsForGateway: true, Endpoints: []Endpoint{p.localEndpoint()}}
		if e.SelectsPods = selectsVersions(p); e.SelectsPods {
			e.Namespace = p.Namespace
		}
		out = append(out, e)
	}
	for _, c := range p.Callers {
		e := Entry{Namespace: c.Namespace, VisibleTo: c.Namespace, Endpoints: p.Endpoints, Clients: c.Clients}
		switch {
		case len(out) > 0 && out[0].IsForGateway && out[0].VisibleTo == c.Namespace:
			out[0].Clients = c.Clients // a namespace sees one global name: these callers share the gateway's
		case len(p.Endpoints) > 0:
			if len(out) > 0 && out[0].SelectsPods && out[0].Namespace == e.Namespace {
				e.Namespace = p.EastWestGateway.Namespace
			}
			out = append(out, e)
		}
	}
	slices.SortFunc(out, func(a, b Entry) int { return strings.Compare(a.VisibleTo, b.VisibleTo) })
	return out
}

// planEntry adds the traffic policy, the subsets and the routes to an entry. Calls between
// clusters always use mutual TLS: east-west gateways accept nothing else.
func planEntry(p *service, e *Entry, out *report) {
	if e.TLSMode = p.TLSMode; e.CrossesClusters() {
		if p.TLSMode == intent.TLSSimple && !p.HasOnlyTLSPorts() {
			out.problem(p.inbound.Path, "management.tlsType SIMPLE applies only inside a cluster: calls between clusters use mutual TLS")
		}
		e.TLSMode = intent.TLSMutual
	}
	if e.IsForGateway {
		e.Subsets = gatewaySubsets(p)
	} else {
		e.Subsets, e.LoadBalancing = callerSubsets(p, e), entryLoadBalancing(p, e, out)
	}
	if len(e.Clients) > 0 { // a gateway routes connections by their SNI
		checkFailover(p, e, out)
		e.Routes = entryRoutes(p, e, out)
	}
}

func entryLoadBalancing(p *service, e *Entry, out *report) *routing.LoadBalancing {
	switch lb := p.LoadBalancing; {
	case lb == nil:
	case lb.Type == "PASSTHROUGH":
		out.problem(p.inbound.Path, "trafficPolicy.loadBalancing PASSTHROUGH is not possible for %s, whose address is virtual: the default is used", p.Host)
		return nil
	case lb.Type == "RANDOM" && p.Locality.Mode == "weighted" && slices.Max(e.AddressWeights()) > 0:
		out.problem(p.inbound.Path, "trafficPolicy.loadBalancing RANDOM ignores weights, so calls don't follow trafficPolicy.locality.weights: use ROUND_ROBIN or LEAST_REQUEST")
	}
	return p.LoadBalancing
}

// CrossesClusters reports whether calls by the entry come from another cluster or go to one.
func (e *Entry) CrossesClusters() bool { return e.IsForGateway || hasRemoteEndpoint(e.Endpoints) }

// AddressWeights returns the weight of each address of each endpoint, so that an endpoint
// gets its share however many addresses it has. If all weights are equal, they are 0.
//
// The weights are in the endpoints and not in localityLbSetting.distribute, because
// that distinguishes clusters only by region and zone.
func (e *Entry) AddressWeights() []uint32 {
	const most = 1000 // limits the common multiple; shares are rounded beyond it
	multiple := 1
	for _, s := range e.Endpoints {
		multiple = min(most, lcm(multiple, len(s.Addresses)))
	}
	weights, equal := make([]uint32, len(e.Endpoints)), true
	for i, s := range e.Endpoints {
		weights[i] = uint32(max(1, s.Weight*multiple/len(s.Addresses)))
		equal = equal && weights[i] == weights[0]
	}
	if equal {
		clear(weights)
	}
	return weights
}

func lcm(a, b int) int {
	gcd, rest := a, b
	for rest != 0 {
		gcd, rest = rest, gcd%rest
	}
	return a / gcd * b
}
