package state

import (
	"iter"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// ClientClusters returns the clusters on which a client's app runs, in path
// order.
func (s *State) ClientClusters(client *intent.Object) []intent.Path {
	return s.ClustersOfApp(intent.ClientGroup(client), client.ClientSpec().App)
}

// ClientNamespaces returns the sorted namespaces from which a client calls: the namespaces in its spec, or else
// the namespace of its app's group. It returns nil for ingress gateways, whose namespaces depend on the cluster.
func (s *State) ClientNamespaces(client *intent.Object) []string {
	if client.ClientSpec().IngressGateway {
		return nil
	}
	if named := client.ClientSpec().Namespaces; len(named) > 0 {
		return slices.Compact(slices.Sorted(slices.Values(named)))
	}
	if ns := s.Namespace(intent.ClientGroup(client)); ns != "" {
		return []string{ns}
	}
	return nil
}

// IsOutsideClient reports whether a client runs outside the mesh, and so is identified by its
// CIDRs alone: it names no namespace, and its app is placed on no cluster.
func (s *State) IsOutsideClient(client *intent.Object) bool {
	spec := client.ClientSpec()
	return len(spec.Namespaces) == 0 && len(spec.CIDRs) > 0 && len(s.ClientClusters(client)) == 0
}

// ClientsWithCIDRs returns a service's clients whose CIDRs are enforced at ingress gateways, in path order.
func (s *State) ClientsWithCIDRs(service intent.Path) (out []*intent.Object) {
	for client := range s.List(intent.KindClient, service) {
		if spec := client.ClientSpec(); len(spec.CIDRs) > 0 && !spec.Plaintext {
			out = append(out, client)
		}
	}
	return out
}

// HasPlaintextClient reports whether the service has a client that calls without a sidecar.
func (s *State) HasPlaintextClient(service intent.Path) bool {
	for client := range s.List(intent.KindClient, service) {
		if client.ClientSpec().Plaintext {
			return true
		}
	}
	return false
}

// GatewayClient returns the service's first client with ingressGateway, or nil.
func (s *State) GatewayClient(service intent.Path) *intent.Object {
	for client := range s.List(intent.KindClient, service) {
		if client.ClientSpec().IngressGateway {
			return client
		}
	}
	return nil
}

// ClientsInNamespace returns the clients, of any group, that call from a
// namespace on a cluster, in path order.
func (s *State) ClientsInNamespace(namespace string, cluster intent.Path) []*intent.Object {
	found := map[intent.Path]bool{}
	add := func(client *intent.Object) {
		if slices.Contains(s.ClientNamespaces(client), namespace) && contains(s.ClientClusters(client), cluster) {
			found[client.Path] = true
		}
	}
	for _, group := range s.GroupsInNamespace(namespace, cluster) {
		for client := range s.List(intent.KindClient, group.Path) {
			add(client)
		}
		for p := range s.CrossGroupClients(group.Path) {
			add(s.Get(p))
		}
	}
	for _, p := range s.clientsNaming(namespace, cluster) {
		add(s.Get(p))
	}
	var out []*intent.Object
	for _, p := range slices.Sorted(maps.Keys(found)) {
		out = append(out, s.Get(p))
	}
	return out
}

// fewClients is the number of clients up to which reading the clients is cheaper than reading a cluster's
// groups.
const fewClients = 256

// clientsNaming returns clients that list namespace in their spec. The result includes at least those whose
// group is placed on cluster. When possible, it avoids reading the cluster's groups, because other tenants may
// have thousands.
func (s *State) clientsNaming(namespace string, cluster intent.Path) (paths []intent.Path) {
	for p := range s.ClientsListing(namespace) {
		paths = append(paths, p)
		if len(paths) > fewClients {
			break
		}
	}
	if len(paths) <= fewClients {
		return paths
	}
	paths = nil
	for group := range s.SelectingCluster(cluster) {
		paths = slices.AppendSeq(paths, s.Lookup(ByClientNamespace, namespace+string(group.Path)))
	}
	return paths
}

// ClientsListing yields the clients, of any group and on any cluster, whose namespaces field lists namespace.
func (s *State) ClientsListing(namespace string) iter.Seq[intent.Path] {
	return s.lookupPrefix(ByClientNamespace, namespace+"/")
}

// CrossGroupClients yields the clients whose app belongs to group but that are declared on another group's
// service.
func (s *State) CrossGroupClients(group intent.Path) iter.Seq[intent.Path] {
	return s.Lookup(ByClientGroup, string(group))
}
