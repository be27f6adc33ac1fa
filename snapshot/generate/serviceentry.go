package generate

import (
	"net/netip"
	"slices"
	"strings"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A hostEntry is one ServiceEntry for the global name. It says in which namespace the
// entry is, who sees it, and where the global name leads there. The DestinationRule and
// the VirtualService for the global name follow from it.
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
type hostEntry struct {
	namespace    string // of the ServiceEntry
	visibleTo    string // the namespace that sees it, in which the other objects for the global name are
	selectsPods  bool   // its endpoints are the pods with the service's label
	isForGateway bool   // it is for the east-west gateway
	servers      []servingCluster
	clients      []intent.Path // that need it
}

// hostEntries lists the entries for the global name on this cluster, in the order of the
// namespaces that see them.
func (p *servicePlan) hostEntries() []hostEntry {
	if p.serves && p.hasKubernetesHost() {
		return nil // the global name is the Kubernetes name, which needs no entry
	}
	if p.ambient.isServed() {
		return nil // see addPodEntry
	}
	var out []hostEntry
	if p.hasRemoteClients && p.eastWestGateway != nil {
		e := hostEntry{namespace: p.eastWestGateway.Namespace, visibleTo: p.eastWestGateway.Namespace, isForGateway: true, servers: []servingCluster{p.localServer()}}
		if e.selectsPods = p.selectsVersions(); e.selectsPods {
			e.namespace = p.namespace
		}
		out = append(out, e)
	}
	for _, c := range p.callers {
		e := hostEntry{namespace: c.namespace, visibleTo: c.namespace, servers: p.servers, clients: c.clients}
		switch {
		case len(out) > 0 && out[0].isForGateway && out[0].visibleTo == c.namespace:
			out[0].clients = c.clients // a namespace sees one global name: these callers share the gateway's
		case len(p.servers) > 0:
			if len(out) > 0 && out[0].selectsPods && out[0].namespace == e.namespace {
				e.namespace = p.eastWestGateway.Namespace
			}
			out = append(out, e)
		}
	}
	slices.SortFunc(out, func(a, b hostEntry) int { return strings.Compare(a.visibleTo, b.visibleTo) })
	return out
}

// exportTo returns the entry's exportTo.
func (e *hostEntry) exportTo() []string {
	if e.visibleTo != e.namespace {
		return []string{e.visibleTo}
	}
	return []string{"."}
}

func (e *hostEntry) role() objectRole {
	if e.isForGateway {
		return roleGateway
	}
	return roleMain
}

// crossesClusters reports whether calls by the entry come from another cluster or go to
// one.
func (e *hostEntry) crossesClusters() bool {
	return e.isForGateway || slices.ContainsFunc(e.servers, func(s servingCluster) bool { return !s.local })
}

// endpointsArePods reports whether proxies see each pod as an endpoint, not a
// gateway or a Service address. They do where the entry has only the Kubernetes
// name of a headless service, which DNS answers with the addresses of its pods.
func (e *hostEntry) endpointsArePods(p *servicePlan) bool {
	return p.spec.Headless && !e.crossesClusters()
}

// addServiceEntries adds the ServiceEntries for the global name, and for the Kubernetes
// name where the service does not run.
func addServiceEntries(p *servicePlan, out *output) {
	for _, e := range p.hostEntries() {
		spec := p.newServiceEntry(p.host)
		spec.ExportTo = e.exportTo()
		if e.selectsPods {
			p.selectPods(spec)
		} else {
			spec.Endpoints = p.endpoints(&e)
		}
		// A host name among the endpoints needs resolution DNS, which also takes
		// IP addresses.
		for _, ep := range spec.Endpoints {
			if _, err := netip.ParseAddr(ep.Address); err != nil {
				spec.Resolution = networking.ServiceEntry_DNS
			}
		}
		if e.isForGateway && len(e.clients) == 0 && len(spec.Addresses) > 1 {
			// No app calls the global name from there, and istiod repeats the endpoints
			// for each address.
			spec.Addresses = spec.Addresses[:1]
		}
		origins := slices.Clone(e.clients)
		if e.selectsPods {
			origins = append(origins, p.rulePaths()...)
		}
		out.configs = append(out.configs, p.newConfig(resource.ServiceEntry, e.namespace, p.inbound.Path, e.role(), spec, origins...))
		if old := p.kubernetesAliasEntry(); old != nil && !e.isForGateway {
			out.configs = append(out.configs, p.newConfig(resource.ServiceEntry, e.namespace, p.inbound.Path, roleKubernetesAlias, old, e.clients...))
		}
	}
}

// newServiceEntry returns an entry with the service's addresses and ports, and no endpoints.
func (p *servicePlan) newServiceEntry(host string) *networking.ServiceEntry {
	return &networking.ServiceEntry{
		Hosts: []string{host}, Addresses: p.virtualAddresses(), Ports: entryPorts(p.ports), SubjectAltNames: p.spiffeIDs,
		Location: networking.ServiceEntry_MESH_INTERNAL, Resolution: networking.ServiceEntry_STATIC,
	}
}

// selectPods makes the service's pods the endpoints of a ServiceEntry.
func (p *servicePlan) selectPods(spec *networking.ServiceEntry) {
	spec.WorkloadSelector = &networking.WorkloadSelector{Labels: p.workload().MatchLabels}
	for i, port := range p.ports {
		spec.Ports[i].TargetPort = uint32(port.TargetPort)
	}
}

func entryPorts(ports []intent.ServicePort) []*networking.ServicePort {
	var out []*networking.ServicePort
	for _, port := range ports {
		out = append(out, &networking.ServicePort{Number: uint32(port.Port), Name: port.Name, Protocol: string(port.Protocol)})
	}
	return out
}

// endpoints returns the addresses of the serving clusters. The tlsMode label says that an
// endpoint accepts mutual TLS: without it istiod does not give the endpoint to
// gateways that pass TLS through.
func (p *servicePlan) endpoints(e *hostEntry) []*networking.WorkloadEntry {
	mutual := e.crossesClusters() || p.spec.TLSMode() == intent.TLSMutual
	weights := endpointWeights(e.servers)
	var out []*networking.WorkloadEntry
	for i, s := range e.servers {
		for _, address := range s.addresses {
			ep := &networking.WorkloadEntry{Address: address, Network: s.network, Locality: s.locality, Weight: weights[i]}
			if ep.Labels = p.endpointLabels(e, s); mutual {
				ep.Labels["security.istio.io/tlsMode"] = "istio"
			}
			if s.local {
				ep.Ports = p.headlessPorts()
			} else {
				ep.Ports = map[string]uint32{}
				for _, port := range p.ports {
					ep.Ports[port.Name] = uint32(s.port)
				}
			}
			out = append(out, ep)
		}
	}
	return out
}

// endpointWeights returns the weight of each address of each serving cluster, so that a serving cluster
// gets its share however many addresses it has. If all weights are equal, they are
// 0.
//
// The weights are in the endpoints and not in localityLbSetting.distribute, because
// that distinguishes clusters only by region and zone.
func endpointWeights(servers []servingCluster) []uint32 {
	const most = 1000 // limits the common multiple; shares are rounded beyond it
	multiple := 1
	for _, s := range servers {
		multiple = min(most, lcm(multiple, len(s.addresses)))
	}
	weights, equal := make([]uint32, len(servers)), true
	for i, s := range servers {
		weights[i] = uint32(max(1, s.weight*multiple/len(s.addresses)))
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

// kubernetesAlias returns the service's Kubernetes name on a cluster where the service
// does not run. Clients may still call it by that name, as they did when the
// service ran there. It is "" where the name needs no object of ours.
func (p *servicePlan) kubernetesAlias() string {
	if p.serves || p.hasKubernetesHost() || p.nameConflict != "" {
		return ""
	}
	return p.kubernetesHost()
}

// kubernetesAliasEntry returns the ServiceEntry for the Kubernetes name, or nil. With it,
// proxies listen for the name, and their DNS proxy answers with the address of the global
// name. It has no endpoints: the VirtualService for the Kubernetes name routes to the
// global name, whose SNI the gateways accept (see [addVirtualServices]).
//
// It has only the HTTP ports, because proxies can't distinguish TCP services at the same
// address and port. Calls to the Kubernetes name still reach the other ports: the address
// is that of the global name, whose own entry listens there. Istio requires a port, so the
// entry of a service without HTTP ports has one that nobody calls.
func (p *servicePlan) kubernetesAliasEntry() *networking.ServiceEntry {
	var ports []intent.ServicePort
	for _, port := range p.ports {
		if port.Protocol.IsHTTP() {
			ports = append(ports, port)
		}
	}
	if p.kubernetesAlias() == "" {
		return nil
	}
	if len(ports) == 0 {
		ports = []intent.ServicePort{unusedPort(p.ports)}
	}
	spec := &networking.ServiceEntry{
		Hosts:      []string{p.kubernetesAlias()},
		Ports:      entryPorts(ports),
		Location:   networking.ServiceEntry_MESH_INTERNAL,
		Resolution: networking.ServiceEntry_STATIC,
		ExportTo:   []string{"."},
	}
	spec.Addresses = p.virtualAddresses()
	return spec
}

// unusedPort returns a port that is not among others.
func unusedPort(others []intent.ServicePort) intent.ServicePort {
	port := intent.ServicePort{Name: "unused", Port: 1, Protocol: "TCP"}
	for slices.ContainsFunc(others, func(p intent.ServicePort) bool { return p.Port == port.Port }) {
		port.Port++
	}
	return port
}

// HasNoEndpoints reports whether an entry has no endpoints of its own, because a
// VirtualService routes calls to its hosts elsewhere (see
// [servicePlan.kubernetesAliasEntry]). Clients don't keep such an entry after it was
// removed: it would hide the Kubernetes service of that name when that starts to run there.
func HasNoEndpoints(e *networking.ServiceEntry) bool {
	return e.Resolution == networking.ServiceEntry_STATIC && len(e.Endpoints) == 0 && e.WorkloadSelector == nil
}
