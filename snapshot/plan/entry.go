package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
)

// An Entry is the meaning of the global name in one namespace, and becomes ServiceEntries.
// The DestinationRule and the VirtualService for the global name follow from it.
//
// The Kubernetes Service chooses the pods, so an entry normally contains none. See docs/design/routing.md.
//
// - If the service runs only on other clusters, the endpoints are their east-west gateways.
// - If calls stay on this cluster, routes lead to the Kubernetes name. Calls that no route matches go to the ClusterIP.
// - If both apply, the endpoints are the gateways, and [Entry.Aggregates] put the Kubernetes name before them.
type Entry struct {
	Host         string      // the global name, except for gateways, members and instances
	Namespace    string      // of the ServiceEntries
	VisibleTo    string      // the namespace that sees them, in which the other objects for the host are
	SelectsPods  bool        // its only endpoint is the pods with the app's labels, and not the ClusterIP
	IsForGateway bool        // it is for the east-west gateway
	IsForIngress bool        // it is for ingress gateways, see [findIngressEntries]
	IsMember     bool        // it is the local member of aggregates, see [planMemberEntries]
	Instance     intent.Path // the cluster, if the entry belongs to an [Instance]
	Endpoints    []Endpoint
	Clients      []intent.Path // that need it

	TLSMode       string // as in [intent.Management]
	LoadBalancing *routing.LoadBalancing
	Keepalive     *Keepalive // it may be nil
	Subsets       []Subset
	Aggregates    []Aggregate
	Routes        *RouteTable // for the global name and the alias; it may be nil
}

// An Aggregate makes a subset of an entry's host fail over between other destinations.
// See https://www.envoyproxy.io/docs/envoy/latest/intro/arch_overview/upstream/aggregate_cluster.
type Aggregate struct {
	Subset  string        // "" for the whole host
	Members []Destination // in the order of their use, without ports and weights
}

// newEntry returns an entry for the global name with some endpoints.
func newEntry(p *service, namespace string, endpoints []Endpoint) Entry {
	e := Entry{Host: p.Host, Namespace: namespace, VisibleTo: namespace, Endpoints: endpoints}
	if len(endpoints) == 1 && endpoints[0].IsLocal() { // nothing is ordered, and clusters in other zones can share the entry
		e.Endpoints = slices.Clone(endpoints)
		e.Endpoints[0].Locality = ""
	}
	// Sidecars have no list of endpoints for the Kubernetes name of such a service.
	if !e.CrossesClusters() && (p.IsHeadless || p.usesCalledAddress() && selectsVersions(p)) {
		e.SelectsPods, e.Namespace = true, p.Namespace
	}
	return e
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
	for _, c := range p.Callers {
		// The gateway must not send calls on to other clusters, and a namespace sees only one entry for a host.
		isGatewayHost := p.EastWestGateway != nil && c.Namespace == p.EastWestGateway.Namespace && p.Host == p.GatewayHost
		if len(p.Endpoints) > 0 && !isGatewayHost {
			e := newEntry(p, c.Namespace, p.Endpoints)
			e.Clients = c.Clients
			out = append(out, e)
		}
	}
	return out
}

// planGatewayEntries returns the entries that lead from the gateway host to the Kubernetes Service, on a cluster with
// a domain of its own and after the Service was renamed. A ClusterIP can't tell versions apart, so labels do.
func planGatewayEntries(p *service) (out []Entry) {
	for _, host := range gatewayHosts(p) {
		if host == p.KubernetesHost {
			continue
		}
		e := newEntry(p, p.EastWestGateway.Namespace, []Endpoint{p.localEndpoint()})
		e.Host, e.IsForGateway, e.TLSMode, e.Subsets = host, true, intent.TLSMutual, gatewaySubsets(p)
		if selectsVersions(p) {
			e.SelectsPods, e.Namespace = true, p.Namespace
		}
		out = append(out, e)
	}
	return out
}

// planMemberEntries returns the entries that replace the Kubernetes name in aggregates, if sidecars have no endpoints
// for that name. A subset of the global name would not do: when a subset of a DNS entry loses its last endpoint,
// istiod doesn't tell the proxies.
func planMemberEntries(p *service) (out []Entry) {
	for _, parent := range slices.Concat(p.Entries, p.IngressEntries) {
		isPlanned := slices.ContainsFunc(out, func(e Entry) bool { return e.VisibleTo == parent.VisibleTo })
		if isPlanned || !p.usesCalledAddress() || !parent.HasPodsAndGateways() {
			continue
		}
		e := newEntry(p, parent.VisibleTo, parent.Endpoints[:1])
		e.Host, e.IsMember, e.Clients = memberHost(p.Name, p.Namespace), true, parent.Clients
		e.TLSMode, e.LoadBalancing = parent.TLSMode, parent.LoadBalancing
		for _, selector := range subsetSelectors(p) {
			e.Subsets = append(e.Subsets, podSubset(selector.on("")))
		}
		e.Subsets = uniqueSubsets(e.Subsets)
		out = append(out, e)
	}
	return out
}

// memberHost returns the host of a service's [planMemberEntries].
func memberHost(name, namespace string) string {
	return name + "." + namespace + "." + naming.PodsDomain
}

// gatewayHosts returns the hosts for which the east-west gateway of this cluster accepts calls.
func gatewayHosts(p *service) []string {
	if p.EastWestGateway == nil {
		return nil
	}
	return append([]string{p.GatewayHost}, p.retained.hosts...)
}

// findIngressEntries lists the entries by which the ingress gateways of this cluster reach other
// clusters, too. They have a host of their own, so that the routes of clients
// in the same namespace don't apply to them.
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
	if !hasPeers || !p.spec.HasSidecar() || p.needsSimpleTLS() ||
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
	e.LoadBalancing, e.Keepalive = entryLoadBalancing(p, e, out), newKeepalive(p.statedKeepalive, e.Endpoints)
	planSubsets(p, e)
	if !e.IsForIngress {
		e.Routes = entryRoutes(p, e, out)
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

// CrossesClusters reports whether calls by the entry can go to another cluster.
func (e *Entry) CrossesClusters() bool { return hasRemoteEndpoint(e.Endpoints) }

// CanFailOver reports whether calls by the entry have another cluster to go to when one fails.
func (e *Entry) CanFailOver() bool { return len(e.Endpoints) > 1 }

// HasPodsAndGateways reports whether calls by the entry go to this cluster and to other clusters.
func (e *Entry) HasPodsAndGateways() bool { return hasLocalEndpoint(e.Endpoints) && e.CanFailOver() }

// NeedsDNS reports whether proxies must resolve the endpoints. An aggregate needs this too, even for IP addresses,
// because a patch can't remove the EDS settings of a cluster.
func (e *Entry) NeedsDNS() bool {
	return hasLocalEndpoint(e.Endpoints) && !e.SelectsPods || hasGatewayHostName(e.Endpoints)
}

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
