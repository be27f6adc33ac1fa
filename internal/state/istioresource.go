package state

import (
	"encoding/json"
	"iter"
	"net/netip"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// ResourceNamespace returns the namespace of an Istio resource: its own, or
// else its group's.
func (s *State) ResourceNamespace(o *intent.Object) string {
	if ns := o.IstioResourceSpec().Resource.Metadata.Namespace; ns != "" {
		return ns
	}
	return s.Namespace(o.Path)
}

// ResourcesIn yields the Istio resources of an API group and kind in a
// namespace, for any cluster.
func (s *State) ResourcesIn(apiGroup, kind, namespace string) iter.Seq[*intent.Object] {
	return s.objectsAt(s.lookupPrefix(ByIstioResource, apiGroup+"/"+kind+"/"+namespace+"/"))
}

// findResourceConflicts finds the Istio resources with the same name, and the external services for the hosts of a ServiceEntry.
func (f *conflictFinder) findResourceConflicts() {
	resource := &f.own.IstioResourceSpec().Resource
	part := WholeIntent
	if slices.Contains([]string{"AuthorizationPolicy", "PeerAuthentication", "NetworkPolicy"}, resource.Kind) {
		part = PolicyNamePart
	}
	for other := range f.state.objectsAt(f.state.Lookup(ByIstioResource, f.state.istioResourceKey(f.own))) {
		f.compare(part, other, func(v *field.Violations, cluster string) {
			v.In("resource").In("metadata").In("name").Add("%s %s/%s on cluster %s is already defined by %s",
				resource.Kind, f.state.ResourceNamespace(f.own), resource.Metadata.Name, cluster, document.Mention(other.Path))
		})
	}
	for i, host := range EntryHosts(resource) {
		for other := range f.state.objectsAt(f.state.Lookup(ByExternalServiceHost, host)) {
			f.compare(WholeIntent, other, func(v *field.Violations, _ string) {
				v.In("resource").In("spec").In("hosts").At(i).Add("host %q is claimed by %s", host, document.Mention(other.Path))
			})
		}
	}
}

// ResourcesWithAddress yields the Istio resources whose ServiceEntry lists address, an IP address or CIDR, in
// any notation.
func (s *State) ResourcesWithAddress(address string) iter.Seq[*intent.Object] {
	prefix, _ := PrefixOf(address) // an invalid prefix matches nothing in the index
	return s.objectsAt(s.Lookup(ByEntryAddress, prefix.String()))
}

// EntryAddresses returns the addresses of a ServiceEntry, or nil for other kinds.
func EntryAddresses(o *v1.KubernetesObject) []string {
	var spec struct {
		Addresses []string `json:"addresses"`
	}
	if o.Kind != "ServiceEntry" || json.Unmarshal(o.Spec, &spec) != nil {
		return nil
	}
	return spec.Addresses
}

// PrefixOf parses an IP address or a CIDR. IPv4-mapped IPv6 addresses are converted to IPv4.
func PrefixOf(text string) (netip.Prefix, bool) {
	if addr, err := netip.ParseAddr(text); err == nil {
		addr = addr.Unmap()
		return netip.PrefixFrom(addr, addr.BitLen()), true
	}
	prefix, err := netip.ParsePrefix(text)
	if err != nil {
		return prefix, false
	}
	if addr := prefix.Addr(); addr.Is4In6() && prefix.Bits() >= 96 {
		return netip.PrefixFrom(addr.Unmap(), prefix.Bits()-96), true
	}
	return prefix, true
}

// istioResourceKey returns the identity of an Istio resource within a cluster.
func (s *State) istioResourceKey(o *intent.Object) string {
	return o.IstioResourceSpec().Resource.Key(s.ResourceNamespace(o))
}
