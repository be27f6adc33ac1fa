package state

import (
	"encoding/json"
	"net/netip"

	"github.com/meshwright/meshwright/api/intent"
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

// IstioResourceKey returns the identity of an Istio resource within a cluster.
func (s *State) IstioResourceKey(o *intent.Object) string {
	return o.IstioResourceSpec().Resource.Key(s.ResourceNamespace(o))
}
