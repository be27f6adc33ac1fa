package state

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// lastGateways returns the gateways that a new version of a cluster's record no
// longer has: for each role without a reachable gateway, the last ones that
// were reachable.
func (s *Set) lastGateways(o, old *intent.Object) []intent.Gateway {
	spec, ok := o.Spec.(*intent.ClusterSpec)
	if !ok || old == nil {
		return nil
	}
	var lost []intent.Gateway
	for _, role := range []intent.GatewayRole{intent.EastWest, intent.Ingress, intent.Egress, intent.AmbientEastWest} {
		if len(reachable(spec.Gateways, role)) > 0 {
			continue
		}
		last := reachable(old.Spec.(*intent.ClusterSpec).Gateways, role)
		if len(last) == 0 {
			last = reachable(old.LastGateways, role)
		}
		lost = append(lost, last...)
	}
	return lost
}

// reachable returns the gateways of a role to which calls can be sent. An
// egress gateway needs no address, because it is called by the name of its
// service.
func reachable(gateways []intent.Gateway, role intent.GatewayRole) []intent.Gateway {
	var out []intent.Gateway
	for _, g := range gateways {
		if g.Role == role && (role == intent.Egress || len(g.Addresses) > 0) {
			out = append(out, g)
		}
	}
	return out
}

// ClusterByAuthority returns the cluster whose istiod connects to a host name
// or address of Meshwright, or "". It accepts every form that
// [field.NormalizeAuthority] accepts.
func (s *Set) ClusterByAuthority(authority string) intent.Path {
	for p := range s.lookup(byAuthority, field.NormalizeAuthority(authority)) {
		return p
	}
	return ""
}

// checkAuthorities requires that no other cluster has one of the cluster's
// authorities.
func (tx *txn) checkAuthorities(o *intent.Object, spec *intent.ClusterSpec) error {
	var v field.Violations
	for i, a := range spec.Authorities {
		for other := range tx.next.lookup(byAuthority, a) {
			if other != o.Path {
				v.In("spec").In("authorities").At(i).Add("%q is an authority of cluster %s already", a, other.ClusterName())
			}
		}
	}
	return conflictError(&v, "another cluster's istiod connects to the same name, so connections of the two could not be distinguished")
}
