package state

import (
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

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

// CrossGroupClients yields the clients whose app belongs to group but that are declared on another group's
// service.
func (s *State) CrossGroupClients(group intent.Path) iter.Seq[intent.Path] {
	return s.Lookup(ByClientGroup, string(group))
}
