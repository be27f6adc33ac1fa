package topology

import (
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
)

// ResourcesIn yields the Istio resources of an API group and kind in a
// namespace, for any cluster.
func ResourcesIn(s *state.State, apiGroup, kind, namespace string) iter.Seq[*intent.Object] {
	return s.ObjectsAt(s.LookupPrefix(state.ByIstioResource, apiGroup+"/"+kind+"/"+namespace+"/"))
}

// findResourceConflicts finds the Istio resources with the same name, and the external services for the hosts of a ServiceEntry.
func (f *conflictFinder) findResourceConflicts() {
	resource := &f.own.IstioResourceSpec().Resource
	part := WholeIntent
	if slices.Contains([]string{"AuthorizationPolicy", "PeerAuthentication", "NetworkPolicy"}, resource.Kind) {
		part = PolicyNamePart
	}
	for other := range f.state.ObjectsAt(f.state.Lookup(state.ByIstioResource, f.state.IstioResourceKey(f.own))) {
		f.compare(part, other, func(v *field.Violations, cluster string) {
			v.In("resource").In("metadata").In("name").Add("%s %s/%s on cluster %s is already defined by %s",
				resource.Kind, f.state.ResourceNamespace(f.own), resource.Metadata.Name, cluster, document.Mention(other.Path))
		})
	}
	for i, host := range state.EntryHosts(resource) {
		for other := range f.state.ObjectsAt(f.state.Lookup(state.ByExternalServiceHost, host)) {
			f.compare(WholeIntent, other, func(v *field.Violations, _ string) {
				v.In("resource").In("spec").In("hosts").At(i).Add("host %q is claimed by %s", host, document.Mention(other.Path))
			})
		}
	}
}

// ResourcesWithAddress yields the Istio resources whose ServiceEntry lists address, an IP address or CIDR, in
// any notation.
func ResourcesWithAddress(s *state.State, address string) iter.Seq[*intent.Object] {
	prefix, _ := state.PrefixOf(address) // an invalid prefix matches nothing in the index
	return s.ObjectsAt(s.Lookup(state.ByEntryAddress, prefix.String()))
}
