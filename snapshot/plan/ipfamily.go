package plan

import (
	"net/netip"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
)

// IPFamilies are the IP families of a cluster. None is set when they are unknown.
type IPFamilies struct {
	V4, V6   bool
	IsStated bool // the cluster's record states them; else they are those of its gateways' addresses
}

// clusterIPFamilies returns the families that a cluster's record states, else those of its
// gateways' addresses.
func clusterIPFamilies(cluster *intent.Object) IPFamilies {
	spec := cluster.ClusterSpec()
	if len(spec.IPFamilies) > 0 {
		return IPFamilies{
			V4: slices.Contains(spec.IPFamilies, intent.IPv4), V6: slices.Contains(spec.IPFamilies, intent.IPv6), IsStated: true,
		}
	}
	return gatewayIPFamilies(spec.Gateways)
}

func gatewayIPFamilies(gateways []intent.Gateway) IPFamilies {
	var f IPFamilies
	for _, g := range gateways {
		for _, a := range g.Addresses {
			if addr, err := netip.ParseAddr(a); err == nil {
				f.V4, f.V6 = f.V4 || isIPv4(addr), f.V6 || !isIPv4(addr)
			}
		}
	}
	return f
}

func isIPv4(addr netip.Addr) bool { return addr.Unmap().Is4() }

func (f IPFamilies) isKnown() bool { return f.V4 || f.V6 }

// canDial reports whether the cluster can dial an address. It can dial IPv4 if the
// families are unknown.
func (f IPFamilies) canDial(addr netip.Addr) bool {
	if isIPv4(addr) {
		return f.V4 || !f.isKnown()
	}
	return f.V6
}

// virtualAddresses returns the virtual addresses of a host on this cluster: one
// of each family that its proxies capture.
//
// istiod makes a service from each address of a ServiceEntry, so proxies listen on each,
// and their DNS proxy answers with all. (The host then has each endpoint twice, which
// does not change the shares.) But the proxy of a dual-stack pod captures only IPv4,
// unless its Istio has ISTIO_DUAL_STACK, which is off by default: calls to an IPv6
// address would bypass the proxy and fail. So the global name has both addresses only if
// the cluster's record states both families. If only the gateways' addresses show both,
// the global name has the IPv4 address.
func virtualAddresses(vip intent.VIP, f IPFamilies) []string {
	var out []string
	v6 := f.V6 && (f.IsStated || !f.V4)
	if vip.V4.IsValid() && (f.V4 || !v6) {
		out = append(out, vip.V4.String())
	}
	if vip.V6.IsValid() && v6 {
		out = append(out, vip.V6.String())
	}
	return out
}

// dialableAddresses lists the addresses of another cluster's gateway that this cluster can
// dial, in order, each once. Host names are always among them, because their family
// is unknown. If no address has a family of this cluster, the result depends on
// where the families come from: the record's are certain, but pods may have
// families that the gateways' addresses don't show, and then all are returned.
func dialableAddresses(p *service, path intent.Path, g *intent.Gateway, out *report) []string {
	addresses := sorted.Unique(g.Addresses)
	var kept []string
	for _, a := range addresses {
		if addr, err := netip.ParseAddr(a); err != nil || p.IPFamilies.canDial(addr) {
			kept = append(kept, a)
		}
	}
	if len(kept) > 0 {
		return kept
	}
	theirs, ours := "IPv6", "IPv4"
	if p.IPFamilies.V6 {
		theirs, ours = ours, theirs
	}
	if !p.IPFamilies.IsStated {
		out.clusterProblem(p.intent.Path, "the gateway of cluster %s has %s addresses only, and nothing shows that this cluster has %s: state this cluster's ipFamilies", path.ClusterName(), theirs, theirs)
		return addresses
	}
	out.clusterProblem(p.intent.Path, "the gateway of cluster %s has %s addresses only and this cluster has %s only, so instances there can't be reached from here: give that gateway an %s address", path.ClusterName(), theirs, ours, ours)
	return nil
}
