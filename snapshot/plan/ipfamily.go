package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
)

// virtualAddresses returns a host's virtual addresses on a cluster, one for each of the cluster's IP families.
//
// istiod creates a service for each address in a ServiceEntry, so proxies listen on all of them and their DNS
// proxy returns all of them. Each endpoint then appears twice for the host, which does not change the traffic shares.
func virtualAddresses(vip v1.VIP, cluster *v1.ClusterSpec) (out []string) {
	if vip.V4.IsValid() && cluster.HasIPFamily(v1.IPv4) {
		out = append(out, vip.V4.String())
	}
	if vip.V6.IsValid() && cluster.HasIPFamily(v1.IPv6) {
		out = append(out, vip.V6.String())
	}
	return out
}

// dialableAddresses returns the addresses of another cluster's gateway that this cluster dials, sorted and without
// duplicates. It reports a problem if there are none.
func dialableAddresses(p *service, path intent.Path, g *v1.Gateway, out *report) []string {
	addresses := slices.DeleteFunc(sorted.Unique(g.Addresses), func(host string) bool { return !p.clusterSpec.Dials(host) })
	if len(addresses) > 0 {
		return addresses
	}
	theirs, ours := v1.IPv6, v1.IPv4
	if p.clusterSpec.HasIPFamily(v1.IPv6) {
		theirs, ours = ours, theirs
	}
	out.clusterProblem(warning.IPFamilyMismatch, p.intent.Path, path,
		"cluster %s's gateway has only %s addresses and this cluster uses only %s, so the instances there are unreachable: add an %s address to that gateway, or add %s to this cluster's ipFamilies",
		path.ShortClusterName(), theirs, ours, ours, theirs)
	return nil
}
