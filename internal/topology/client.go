package topology

import (
	"iter"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
)

// ClientClusters returns the clusters on which a client's app runs, in path
// order.
func ClientClusters(s *state.State, client *intent.Object) []intent.Path {
	return ClustersOfApp(s, intent.ClientGroup(client), client.ClientSpec().App)
}

// IsOutsideClient reports whether a client runs outside the mesh, and so is identified by its
// CIDRs alone: it names no namespace, and its app is placed on no cluster.
func IsOutsideClient(s *state.State, client *intent.Object) bool {
	spec := client.ClientSpec()
	return len(spec.Namespaces) == 0 && len(spec.CIDRs) > 0 && len(ClientClusters(s, client)) == 0
}

// ClientsWithCIDRs returns a service's clients whose CIDRs are enforced at ingress gateways, in path order.
func ClientsWithCIDRs(s *state.State, service intent.Path) (out []*intent.Object) {
	for client := range s.List(intent.KindClient, service) {
		if spec := client.ClientSpec(); len(spec.CIDRs) > 0 && !spec.Plaintext {
			out = append(out, client)
		}
	}
	return out
}

// HasPlaintextClient reports whether the service has a client that calls without a sidecar.
func HasPlaintextClient(s *state.State, service intent.Path) bool {
	for client := range s.List(intent.KindClient, service) {
		if client.ClientSpec().Plaintext {
			return true
		}
	}
	return false
}

// GatewayClient returns the service's first client with ingressGateway, or nil.
func GatewayClient(s *state.State, service intent.Path) *intent.Object {
	for client := range s.List(intent.KindClient, service) {
		if client.ClientSpec().IngressGateway {
			return client
		}
	}
	return nil
}

// ClientsInNamespace returns the clients, of any group, that call from a
// namespace on a cluster, in path order.
func ClientsInNamespace(s *state.State, namespace string, cluster intent.Path) []*intent.Object {
	found := map[intent.Path]bool{}
	add := func(client *intent.Object) {
		if slices.Contains(s.ClientNamespaces(client), namespace) && sorted.Contains(ClientClusters(s, client), cluster) {
			found[client.Path] = true
		}
	}
	for _, group := range GroupsInNamespace(s, namespace, cluster) {
		for client := range s.List(intent.KindClient, group.Path) {
			add(client)
		}
		for p := range s.CrossGroupClients(group.Path) {
			add(s.Get(p))
		}
	}
	for _, p := range clientsNaming(s, namespace, cluster) {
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
func clientsNaming(s *state.State, namespace string, cluster intent.Path) (paths []intent.Path) {
	for p := range ClientsListing(s, namespace) {
		paths = append(paths, p)
		if len(paths) > fewClients {
			break
		}
	}
	if len(paths) <= fewClients {
		return paths
	}
	paths = nil
	for group := range SelectingCluster(s, cluster) {
		paths = slices.AppendSeq(paths, s.Lookup(state.ByClientNamespace, namespace+string(group.Path)))
	}
	return paths
}

// ClientsListing yields the clients, of any group and on any cluster, whose namespaces field lists namespace.
func ClientsListing(s *state.State, namespace string) iter.Seq[intent.Path] {
	return s.LookupPrefix(state.ByClientNamespace, namespace+"/")
}
