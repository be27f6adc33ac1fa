package state

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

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
