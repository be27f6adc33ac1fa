package rules

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
)

// checkAuthorities requires that no other cluster has one of the cluster's
// authorities.
func (tx *txn) checkAuthorities(o *intent.Object, spec *intent.ClusterSpec) error {
	var v field.Violations
	for i, a := range spec.Authorities {
		for other := range tx.next.Lookup(state.ByAuthority, a) {
			if other != o.Path {
				v.In("spec").In("authorities").At(i).Add("%q is an authority of cluster %s already", a, other.ClusterName())
			}
		}
	}
	return conflictError(&v, "another cluster's istiod connects to the same name, so connections of the two could not be distinguished")
}

// revokePredecessor revokes the certificates of a deleted cluster whose name is registered again. The time of the
// registration does that, unless the cluster was just revoked: its later certificates may then begin in the future.
// Neither does it if the record is from an export, which has the time of the first registration.
func (tx *txn) revokePredecessor(record *intent.Object) {
	tombstone, wasDeleted := tx.next.Tombstone(record.Path)
	switch last, now := tombstone.RevokedBefore, tx.at.Truncate(time.Second); {
	case !last.IsZero() && !last.Before(now):
		tx.PutTombstone(state.Tombstone{Cluster: record.Path, RevokedBefore: last.Add(time.Second)})
	case wasDeleted && record.Metadata.CreatedAt.Before(now):
		tx.PutTombstone(state.Tombstone{Cluster: record.Path, RevokedBefore: now})
	}
}
