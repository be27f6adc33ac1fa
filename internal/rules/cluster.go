package rules

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// putCluster is like put for a cluster record. It also retires the cluster if the record says so, or if the operation
// brings back the deleted record of a retired cluster, as a reverted commit or a rollback does. An operation that
// requires the record to be absent registers a new cluster, which only reuses the name.
func (tx *txn) putCluster(op intent.Op, old *intent.Object) (*intent.Object, error) {
	retires := op.Retires()
	if old == nil && op.Method == intent.Put && !op.IfNoneMatch {
		tombstone, _ := tx.next.Tombstone(op.Path)
		retires = retires || tombstone.Identity.ShutOutReason == "retired"
	}

	written := op.Object.ClusterSpec()
	op.Object = WithClusterDefaults(tx.next, op.Path, op.Object)
	spec := op.Object.ClusterSpec()
	spec.Retired = false
	// An export omits an assumed trust domain. The cluster must keep it, even if this hub issues CAs.
	isImport := old == nil && op.State != nil
	if isImport && written.OmitsTrustDomain() && written.MeshCA != v1.CAFromHub {
		spec.TrustDomain = intent.IstioTrustDomain
		spec.IsTrustDomainAssumed = true
		spec.MeshCA = written.MeshCA
	}
	if isImport && op.State.Served {
		*spec = *spec.WithOmittedFrom(intent.IstioDefaults())
	}

	if o := tx.applyPut(op, old); !retires {
		return o, nil
	}
	err := tx.changeQuarantine(&QuarantineChange{Cluster: op.Path, IsRetirement: true})
	return tx.next.Stored(op.Path), err
}

// checkConfigSourceHosts checks that no other cluster uses any of the hosts in spec.ConfigSourceHosts.
func (tx *txn) checkConfigSourceHosts(o *intent.Object, spec *v1.ClusterSpec) error {
	var v field.Violations
	for i, a := range spec.ConfigSourceHosts {
		for other := range tx.next.Lookup(state.ByConfigSourceHost, a) {
			if other != o.Path {
				v.In("spec").In("configSourceHosts").At(i).Add("%q is already in the configSourceHosts of cluster %s",
					a, other.ShortClusterName())
			}
		}
	}
	return conflictError(&v, "another cluster's istiod connects to the same host name, so the hub could not distinguish their connections")
}

// revokePredecessor revokes the certificates of a deleted cluster whose name is registered again. Normally the
// new registration time revokes them implicitly, but there are two exceptions. If the cluster's certificates
// were just revoked, its newer certificates may have a start time in the future. If the record comes from an
// export, it has the original registration time.
func (tx *txn) revokePredecessor(record *intent.Object) {
	tombstone, wasDeleted := tx.next.Tombstone(record.Path)
	last := tombstone.RevokedBefore
	now := tx.at.Truncate(time.Second)
	switch {
	case !last.IsZero() && !last.Before(now):
		tx.PutTombstone(state.Tombstone{Cluster: record.Path, RevokedBefore: last.Add(time.Second)})
	case wasDeleted && record.Metadata.CreatedAt.Before(now):
		tx.PutTombstone(state.Tombstone{Cluster: record.Path, RevokedBefore: now})
	}
}
