package plan

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
)

// An Entry is the meaning of the global name in one namespace, and becomes ServiceEntries.
// The DestinationRule and the VirtualService for the global name follow from it.
//
// The global name means different things to a caller and to an east-west gateway. A caller may
// be routed to any cluster. A gateway must only route into its own cluster: if it knew other
// clusters' gateways for the global name, it would send calls in circles.
//
// Where the service runs, an entry selects its pods. Proxies then balance each call over the
// ready ones, and fail over from them to gateways. That needs the pods' ports, and an intent may
// state only those of the Kubernetes Service, which can map them to others. An entry then has the
// Kubernetes name as its endpoint, and so the ClusterIP. If it has no other, a route takes callers on
// to the Service's own endpoints. Only a gateway that has to tell versions apart can't do without the
// pods, and takes their ports to be those of the Service.
//
// A ServiceEntry selects pods of its own namespace only, so it is in the service's namespace,
// and exported to the one that sees it. istiod joins the endpoints of a host in one namespace. So if
// only the gateway's entry selects pods, callers in the service's namespace have theirs in the gateway's.
type Entry struct {
	Host          string               // the global name, except for ingress gateways and instances
	Namespace     string               // of the ServiceEntries
	VisibleTo     string               // the namespace that sees them, in which the other objects for the host are
	SelectsPods   bool                 // proxies get each pod as an endpoint, not the Kubernetes name
	IsForGateway  bool                 // it is for the east-west gateway
	IsForIngress  bool                 // it is for ingress gateways, see [findIngressEntries]
	IsRetained    bool                 // it is for a former global name
	RetainedPorts []intent.ServicePort // that only the east-west gateway still knows
	Instance      intent.Path          // the cluster, if the entry belongs to an [Instance]
	Endpoints     []Endpoint
	Clients       []intent.Path // that need it

	TLSMode       string // as in [intent.Management]
	LoadBalancing *routing.LoadBalancing
	Keepalive     *Keepalive // it may be nil
	Subsets       []Subset
	Routes        *RouteTable // for the global name and the alias; it may be nil
}

// newEntry returns an entry for the global name with some endpoints.
func newEntry(p *service, namespace string, endpoints []Endpoint) Entry {
	e := Entry{Host: p.Host, Namespace: namespace, VisibleTo: namespace, Endpoints: endpoints}
	if len(endpoints) == 1 && endpoints[0].IsLocal() { // nothing is ordered, and clusters in other zones can share the entry
		e.Endpoints = slices.Clone(endpoints)
		e.Endpoints[0].Locality = ""
	}
	if hasLocalEndpoint(endpoints) && p.knowsPodPorts() {
		e.SelectsPods, e.Namespace = true, p.Namespace
	}
	return e
}

// knowsPodPorts reports whether the intents say at which ports the pods take calls. A headless
// Service can't map ports.
func (p *service) knowsPodPorts() bool {
	return p.IsHeadless || !slices.ContainsFunc(p.Ports, hasNoTargetPort)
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
		out = append(out, newGatewayEntry(p))
	}
	for _, c := range p.Callers {
		switch {
		case len(out) > 0 && out[0].IsForGateway && out[0].VisibleTo == c.Namespace:
			out[0].Clients = c.Clients // a namespace sees one global name: these callers share the gateway's
		case len(p.Endpoints) > 0:
			e := newEntry(p, c.Namespace, p.Endpoints)
			e.Clients = c.Clients
			if !p.knowsPodPorts() && len(out) > 0 && out[0].SelectsPods && out[0].Namespace == e.Namespace {
				e.Namespace = p.EastWestGateway.Namespace
			}
			out = append(out, e)
		}
	}
	slices.SortFunc(out, func(a, b Entry) int { return strings.Compare(a.VisibleTo, b.VisibleTo) })
	return out
}

// newGatewayEntry returns the entry of the east-west gateway.
func newGatewayEntry(p *service) Entry {
	e := newEntry(p, p.EastWestGateway.Namespace, []Endpoint{p.localEndpoint()})
	e.IsForGateway, e.RetainedPorts = true, p.retained.ports
	if selectsVersions(p) {
		e.SelectsPods, e.Namespace = true, p.Namespace
	}
	return e
}

// findIngressEntries lists the entries by which the ingress gateways of this cluster reach other
// clusters, too. They have a host of their own, because ingress and east-west gateways usually
// share a namespace, and with it the meaning of the global name.
func findIngressEntries(p *service) []Entry {
	if !p.ingressReachesOtherClusters() {
		return nil
	}
	var out []Entry
	for _, namespace := range GatewayNamespaces(p.clusterSpec.GatewaysOf(intent.Ingress)) {
		e := newEntry(p, namespace, p.Endpoints)
		e.Host, e.IsForIngress = p.ingressHost(), true
		out = append(out, e)
	}
	return out
}

// ingressHost returns the host of the entries for ingress gateways. No name server knows it.
func (p *service) ingressHost() string {
	return p.Name + "." + p.Namespace + "." + naming.IngressDomain
}

// ingressReachesOtherClusters reports whether calls through this cluster's ingress gateways can go
// to other clusters.
func (p *service) ingressReachesOtherClusters() bool {
	return p.IsLocal && hasRemoteEndpoint(p.Endpoints) && p.hasSpanningIngress()
}

// hasSpanningIngress reports whether the ingress gateways of the service's clusters call it like a
// client with a sidecar, and so on any in scope. Each cluster must expose the service itself: only then
// do its pods have the policies that admit gateways, and that check the tokens and addresses of their callers.
func (p *service) hasSpanningIngress() bool {
	if p.merged != nil && !p.merged.hasSpanningIngress() {
		return false // the entries that the routes would need depend on all intents of the service
	}
	hasPeers := len(p.servers) > 1
	if p.isFormer {
		hasPeers = len(p.servers) > 0 && p.visibility.Scope() != intent.ScopeDefault
	}
	if !hasPeers || !p.spec.HasSidecar() || p.needsSimpleTLS() || !p.knowsPodPorts() ||
		!slices.ContainsFunc(p.intents, func(in *intent.Object) bool { return p.state.ExternalHost(in) != "" }) {
		return false
	}
	needsSecret := slices.ContainsFunc(p.intents, func(in *intent.Object) bool {
		certs := in.ServiceSpec().Certificates()
		return certs != nil && certs.CredentialName == ""
	})
	return !slices.ContainsFunc(p.servers, func(path intent.Path) bool {
		cluster := p.state.Get(path)
		spec := cluster.ClusterSpec()
		return spec.Gateway(intent.Ingress) == nil || needsSecret && spec.Delivery == intent.DeliverXDS ||
			p.Namespace == RootNamespace(spec) || ServedPlane(p.state, p.intent, cluster).HasZtunnel()
	})
}

// needsSimpleTLS reports whether proxies originate TLS that the app terminates.
func (p *service) needsSimpleTLS() bool { return p.TLSMode == intent.TLSSimple && !p.HasOnlyTLSPorts() }

// planEntry adds the traffic policy, the subsets and the routes to an entry. Calls between
// clusters always use mutual TLS: east-west gateways accept nothing else.
func planEntry(p *service, e *Entry, out *report) {
	if e.TLSMode = p.TLSMode; e.CrossesClusters() {
		if p.needsSimpleTLS() {
			out.problem(p.intent.Path, "management.tlsType SIMPLE applies only inside a cluster: calls between clusters use mutual TLS")
		}
		e.TLSMode = intent.TLSMutual
	}
	if e.IsForGateway {
		e.Subsets = gatewaySubsets(p)
	} else {
		e.Subsets, e.LoadBalancing = callerSubsets(p, e), entryLoadBalancing(p, e, out)
		e.Keepalive = newKeepalive(p.statedKeepalive, e.Endpoints)
	}
	if len(e.Clients) > 0 { // a gateway routes connections by their SNI
		e.Routes = entryRoutes(p, e, out)
	}
	if e.HasPodsAndGateways() && !e.IsOrderedByLabels() && p.Locality.Mode == "weighted" {
		out.problem(p.intent.Path, "the shares of other clusters don't fail over to this one, because a gateway has a host name: give it IP addresses")
	}
}

func entryLoadBalancing(p *service, e *Entry, out *report) *routing.LoadBalancing {
	switch lb := p.LoadBalancing; {
	case lb == nil:
	case lb.Type == "PASSTHROUGH":
		out.problem(p.intent.Path, "trafficPolicy.loadBalancing PASSTHROUGH is not possible for %s, whose address is virtual: the default is used", p.Host)
		return nil
	case lb.Type == "RANDOM" && p.Locality.Mode == "weighted" && slices.Max(e.AddressWeights()) > 0:
		out.problem(p.intent.Path, "trafficPolicy.loadBalancing RANDOM ignores weights, so calls don't follow trafficPolicy.locality.weights: use ROUND_ROBIN or LEAST_REQUEST")
	}
	return p.LoadBalancing
}

// CrossesClusters reports whether calls by the entry come from another cluster or go to one.
func (e *Entry) CrossesClusters() bool { return e.IsForGateway || hasRemoteEndpoint(e.Endpoints) }

// CanFailOver reports whether calls by the entry have another cluster to go to when one fails.
func (e *Entry) CanFailOver() bool { return len(e.Endpoints) > 1 }

// HasPodsAndGateways reports whether calls by the entry go straight to pods, and to other clusters.
func (e *Entry) HasPodsAndGateways() bool { return e.SelectsPods && e.CanFailOver() }

// NeedsDNS reports whether proxies must resolve a host name among the endpoints.
func (e *Entry) NeedsDNS() bool {
	return hasLocalEndpoint(e.Endpoints) && !e.SelectsPods || hasGatewayHostName(e.Endpoints)
}

// IsOrderedByLabels reports whether labels tell proxies to use the pods first, and then the
// gateways by their [Endpoint.Distance]. Otherwise proxies compare localities, by which a gateway
// may be as near as a pod in another zone. istiod can't order endpoints by labels if it has to
// send them with host names: it panics if they have several localities.
func (e *Entry) IsOrderedByLabels() bool { return e.HasPodsAndGateways() && !e.NeedsDNS() }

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
