package plan

import (
	"net/netip"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
)

// IPFamilies describes a cluster's IP families. No field is set if they are unknown.
type IPFamilies struct {
	V4, V6   bool
	IsStated bool // true if the cluster record specifies them; false if they are inferred from gateway addresses
}

// clusterIPFamilies returns the IP families that the cluster record specifies, or else infers them from the
// gateways' addresses.
func clusterIPFamilies(cluster *intent.Object) IPFamilies {
	spec := cluster.ClusterSpec()
	if len(spec.IPFamilies) > 0 {
		return IPFamilies{
			V4: slices.Contains(spec.IPFamilies, v1.IPv4), V6: slices.Contains(spec.IPFamilies, v1.IPv6), IsStated: true,
		}
	}
	return gatewayIPFamilies(spec.Gateways)
}

func gatewayIPFamilies(gateways []v1.Gateway) IPFamilies {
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

// canDial reports whether the cluster can dial addr. If the families are unknown, it assumes IPv4.
func (f IPFamilies) canDial(addr netip.Addr) bool {
	if isIPv4(addr) {
		return f.V4 || !f.isKnown()
	}
	return f.V6
}

// virtualAddresses returns a host's virtual addresses on this cluster, one for each IP family that the
// cluster's proxies capture.
//
// istiod creates a service for each address in a ServiceEntry, so proxies listen on all of them and their DNS
// proxy returns all of them. (Each endpoint then appears twice for the host, which does not change the traffic
// shares.) However, a dual-stack pod's proxy captures only IPv4 unless ISTIO_DUAL_STACK is enabled, which it is
// not by default. Calls to an IPv6 address would then bypass the proxy and fail. The global name therefore has
// both addresses only if the cluster record specifies both families. If both are merely inferred from the
// gateways' addresses, it has only the IPv4 address.
func virtualAddresses(vip v1.VIP, f IPFamilies) []string {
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

// dialableAddresses returns the addresses of another cluster's gateway that this cluster can dial, sorted and
// without duplicates. Host names are always included, because their IP family is unknown. If no address matches
// this cluster's families, the result is empty if the cluster record specifies the families. If they were only
// inferred, all addresses are returned, because pods may support families that the gateways' addresses don't
// reveal.
func dialableAddresses(p *service, path intent.Path, g *v1.Gateway, out *report) []string {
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
		out.clusterProblem(warning.IPFamilyUnknown, p.intent.Path, path,
			"cluster %s's gateway has only %s addresses, and this cluster is not known to support %s: set this cluster's ipFamilies",
			path.ShortClusterName(), theirs, theirs)
		return addresses
	}
	out.clusterProblem(warning.IPFamilyMismatch, p.intent.Path, path,
		"cluster %s's gateway has only %s addresses and this cluster supports only %s, so the instances there are unreachable: add an %s address to that gateway",
		path.ShortClusterName(), theirs, ours, ours)
	return nil
}
