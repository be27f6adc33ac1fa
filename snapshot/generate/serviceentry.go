package generate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	networking "istio.io/api/networking/v1alpha3"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// clusterLabel names the cluster of a gateway endpoint, so that subsets can select it.
const clusterLabel = "meshwright.io/cluster"

// dummyAddress is the address for a host that no app calls (RFC 7600). Without an address, sidecars that see
// the host would capture all connections to its TCP ports.
const dummyAddress = "192.0.0.8"

// addServiceEntries adds the ServiceEntries for the global name and, on clusters that do not run the service,
// for the Kubernetes name.
func addServiceEntries(s *plan.Service, out output) {
	if s.Ambient.IsServed() {
		// The pod entry is visible in every namespace, so the east-west gateway needs no other entry for its host.
		addPodEntry(s, out)
		addEntries(s, slices.DeleteFunc(slices.Clone(s.GatewayEntries), func(e plan.Entry) bool { return e.Host == s.Host }), out)
		return
	}
	addEntries(s, s.GatewayEntries, out)
	addEntries(s, s.Entries, out)
	addEntries(s, s.IngressEntries, out)
	addEntries(s, s.MemberEntries, out)
}

// addEntries adds the ServiceEntries for entries. Callers' entries are equivalent, so entries with the same
// namespace and host share one ServiceEntry.
func addEntries(s *plan.Service, entries []plan.Entry, out output) {
	type key struct{ namespace, host string }
	shared := map[key]*plan.Entry{}
	exportTo := map[key][]string{}
	for _, e := range entries {
		k := key{e.Namespace, e.Host}
		visibleTo := e.VisibleTo
		if visibleTo == e.Namespace {
			visibleTo = "."
		}
		exportTo[k] = append(exportTo[k], visibleTo)
		if shared[k] == nil {
			e.Clients = slices.Clip(e.Clients)
			shared[k] = &e
		} else {
			shared[k].Clients = append(shared[k].Clients, e.Clients...)
		}
	}

	for k, e := range shared { // Configs sorts the objects
		addEntry(s, e, exportTo[k], out)
	}
}

// addEntry adds the ServiceEntry for the host of an entry, and another for the alias if there is one.
func addEntry(s *plan.Service, e *plan.Entry, exportTo []string, out output) {
	spec := newServiceEntry(s, e.Host)
	origins := e.Clients
	spec.ExportTo = exportTo
	if e.NeedsDNS() {
		spec.Resolution = networking.ServiceEntry_DNS // DNS resolution also accepts IP addresses
	}
	if e.Host != s.Host && e.Instance == "" {
		spec.Addresses = []string{dummyAddress}
	}
	if e.SelectsPods {
		selectPods(s, spec)
		origins = slices.Concat(origins, s.RoutingRules)
		if e.IsForGateway {
			renameGatewayPorts(s, spec)
		}
	} else {
		spec.Endpoints = workloadEntries(s, e)
	}
	out.add(resource.ServiceEntry, e.Namespace, entryRole(e), spec, origins...)
	if s.Alias() != "" && e.Instance == "" {
		out.add(resource.ServiceEntry, e.Namespace, roleKubernetesAlias, aliasEntry(s, exportTo), e.Clients...)
	}
}

// renameGatewayPorts gives the ports of an east-west gateway's entry names that differ from the port names in
// callers' entries. istiod merges the endpoints of both entries, but sends a proxy only the endpoints for the
// port names in its own entry. This keeps the gateway from receiving other clusters' gateways as endpoints.
func renameGatewayPorts(s *plan.Service, spec *networking.ServiceEntry) {
	for _, port := range spec.Ports {
		port.Name = fmt.Sprint("gateway-", port.Number)
		for i := 2; slices.ContainsFunc(s.Ports, func(p v1.ServicePort) bool { return p.Name == port.Name }); i++ {
			port.Name = fmt.Sprint("gateway-", port.Number, "-", i)
		}
	}
}

func entryRole(e *plan.Entry) naming.Role {
	switch {
	case e.IsForGateway:
		return roleGateway + naming.Role("/"+e.Host)
	case e.IsForIngress:
		return roleFailover
	case e.IsMember:
		return rolePods
	case e.Instance != "":
		return instanceRole(e.Instance)
	}
	return roleMain
}

// addPodEntry makes the global name resolve directly to the pods on this cluster, for ztunnel, sidecars and
// gateways alike. If the entry pointed to the ClusterIP, as a [plan.Entry] may, ztunnel would not see the
// destination pod and would send plaintext.
func addPodEntry(s *plan.Service, out output) {
	if s.HasKubernetesHost() {
		return
	}
	spec := newServiceEntry(s, s.Host)
	selectPods(s, spec)
	entry := out.add(resource.ServiceEntry, s.Namespace, roleMain, spec)
	entry.Labels[ambient.UseWaypointLabel] = cmp.Or(s.Ambient.Waypoint.Name, ambient.NoWaypoint)
}

// newServiceEntry returns an entry with the service's addresses and ports, and no endpoints.
func newServiceEntry(s *plan.Service, host string) *networking.ServiceEntry {
	return &networking.ServiceEntry{
		Hosts: []string{host}, Addresses: s.Addresses, Ports: entryPorts(s.Ports), SubjectAltNames: spiffeIDs(s.Identities),
		Location: networking.ServiceEntry_MESH_INTERNAL, Resolution: networking.ServiceEntry_STATIC,
	}
}

// selectPods makes the service's pods the endpoints of a ServiceEntry.
func selectPods(s *plan.Service, spec *networking.ServiceEntry) {
	spec.WorkloadSelector = &networking.WorkloadSelector{Labels: s.Pods.Labels}
	for i, port := range s.Ports {
		spec.Ports[i].TargetPort = uint32(port.TargetPort)
	}
}

func entryPorts(ports []v1.ServicePort) []*networking.ServicePort {
	var out []*networking.ServicePort
	for _, port := range ports {
		out = append(out, &networking.ServicePort{Number: uint32(port.Port), Name: port.Name, Protocol: string(port.Protocol)})
	}
	return out
}

func spiffeIDs(identities []plan.Identity) []string {
	var out []string
	for _, id := range identities {
		out = append(out, "spiffe://"+id.String())
	}
	return out
}

// workloadEntries returns an entry's endpoints as WorkloadEntries: the remote gateways if there are any, and
// otherwise the ClusterIP.
func workloadEntries(s *plan.Service, e *plan.Entry) []*networking.WorkloadEntry {
	weights := e.AddressWeights()
	var out []*networking.WorkloadEntry
	for i, endpoint := range e.Endpoints {
		if endpoint.IsLocal() && e.CrossesClusters() {
			continue
		}
		var ports map[string]uint32
		if !endpoint.IsLocal() {
			ports = map[string]uint32{}
			for _, port := range s.Ports {
				ports[port.Name] = uint32(endpoint.Port)
			}
		}
		labels := endpointLabels(e, &endpoint)
		for _, address := range endpoint.Addresses {
			if endpoint.IsLocal() {
				address = absoluteName(address)
			}
			out = append(out, &networking.WorkloadEntry{
				Address:  address,
				Ports:    ports,
				Labels:   labels,
				Network:  endpoint.Network,
				Locality: endpoint.Locality,
				Weight:   weights[i],
			})
		}
	}
	return out
}

// absoluteName returns a Service's DNS name with a trailing dot, so that a proxy doesn't first try each of its pod's
// search domains. It is valid only as an endpoint's address.
func absoluteName(name string) string { return name + "." }

// endpointLabels returns the labels by which subsets select an endpoint.
//
// The tlsMode label indicates that the endpoint accepts mutual TLS. Without it, istiod does not send the
// endpoint to TLS passthrough gateways.
func endpointLabels(e *plan.Entry, endpoint *plan.Endpoint) map[string]string {
	labels := map[string]string{}
	if e.TLSMode == v1.TLSIstioMutual {
		labels["security.istio.io/tlsMode"] = "istio"
	}
	for _, subset := range e.Subsets {
		if subset.Cluster == endpoint.Cluster.ClusterName() {
			maps.Copy(labels, subsetLabels(subset))
		}
	}
	return labels
}

// aliasEntry returns the ServiceEntry for the Kubernetes name. It makes proxies listen for the name, and makes
// their DNS proxy resolve it to the global name's address. It has no endpoints, because the VirtualService for
// the Kubernetes name routes to the global name (see [plan.Entry.Routes]).
//
// The entry lists only the HTTP ports, because proxies can't distinguish TCP services with the same address and
// port. Calls to the Kubernetes name still reach the other ports, because the global name's own entry listens
// on the same address. Istio requires at least one port, so a service without HTTP ports gets an unused
// placeholder port.
func aliasEntry(s *plan.Service, exportTo []string) *networking.ServiceEntry {
	ports := slices.DeleteFunc(slices.Clone(s.Ports), func(port v1.ServicePort) bool { return !port.Protocol.IsHTTP() })
	if len(ports) == 0 {
		ports = []v1.ServicePort{unusedPort(s.Ports)}
	}
	return &networking.ServiceEntry{
		Hosts:      []string{s.Alias()},
		Ports:      entryPorts(ports),
		Location:   networking.ServiceEntry_MESH_INTERNAL,
		Resolution: networking.ServiceEntry_STATIC,
		ExportTo:   exportTo,
		Addresses:  s.Addresses,
	}
}

// unusedPort returns a port that is not among others.
func unusedPort(others []v1.ServicePort) v1.ServicePort {
	port := v1.ServicePort{Name: "unused", Port: 1, Protocol: "TCP"}
	for slices.ContainsFunc(others, func(s v1.ServicePort) bool { return s.Port == port.Port }) {
		port.Port++
	}
	return port
}

// HasNoEndpoints reports whether e has no endpoints of its own. This is true of the entry for a Kubernetes name
// (see [aliasEntry]) and the entry for a blocked external host.
func HasNoEndpoints(e *networking.ServiceEntry) bool {
	return e.Resolution == networking.ServiceEntry_STATIC && len(e.Endpoints) == 0 && e.WorkloadSelector == nil
}
