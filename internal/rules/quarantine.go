package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// QuarantineChange quarantines, retires or releases a cluster.
type QuarantineChange struct {
	Cluster      intent.Path
	IsRetirement bool
	IsRelease    bool // ends both a quarantine and a retirement

	NeedsNewTrustDomain bool // for a release: the cluster moves to a new machine, and the old machine stays excluded
}

// changeQuarantine applies a Quarantine command. No other object can block it.
func (tx *txn) changeQuarantine(q *QuarantineChange) error {
	if q == nil || q.Cluster.Kind() != intent.KindCluster {
		return intent.Errorf(intent.Malformed, "a quarantine requires a cluster path")
	}
	old := tx.next.Get(q.Cluster)
	if old == nil {
		return intent.Errorf(intent.NotFound, "%s not found", document.Mention(q.Cluster))
	}

	record := *old
	m := &record.Metadata
	keepsTrustDomain := q.IsRelease && !q.NeedsNewTrustDomain
	switch {
	case keepsTrustDomain && old.IsQuarantined() && old.IsRetired():
		return intent.Errorf(intent.Conflict,
			"the retired cluster is also quarantined, so releasing it would trust its stolen mesh CA again: add --new-trust-domain")
	case q.IsRelease:
		m.QuarantinedAt = time.Time{}
		m.RetiredAt = time.Time{}
	case q.IsRetirement:
		m.RetiredAt = cmp.Or(m.RetiredAt, tx.at)
	default:
		m.QuarantinedAt = cmp.Or(m.QuarantinedAt, tx.at)
	}
	if record.IsQuarantined() == old.IsQuarantined() && record.IsRetired() == old.IsRetired() {
		return nil
	}
	m.ResourceVersion = tx.revision.String()
	m.UpdatedAt = tx.at
	if q.NeedsNewTrustDomain {
		spec := *old.ClusterSpec()
		spec.TrustDomain = NewTrustDomain(tx.base, q.Cluster)
		spec.IsTrustDomainAssumed = false
		record.Spec = &spec
		m.Generation++
	}
	tx.Put(&record)
	if q.IsRelease {
		if err := tx.checkTrustDomain(&record, record.ClusterSpec()); err != nil {
			return intent.Errorf(intent.Conflict, "the cluster can't keep its trust domain: add --new-trust-domain")
		}
		tx.recordFormerDomains()
	}
	tx.revokeCredentials(q.Cluster) // also on release, because another CA may have issued certificates in the meantime
	return nil
}

// revokeCredentials revokes the certificates, join tokens and join requests of a cluster.
func (tx *txn) revokeCredentials(cluster intent.Path) {
	agent := tx.next.Agent(cluster)
	agent.JoinTokens = nil
	agent.CertificatesValidFrom = tx.next.NextRevocation(cluster, tx.at)
	tx.applyPut(intent.PutOp(intent.AgentPath(cluster), &agent), tx.next.Get(intent.AgentPath(cluster)))
	for _, o := range slices.Collect(tx.next.List(intent.KindJoinRequest, intent.JoinRequestsOf(cluster))) {
		tx.Delete(o.Path)
	}
}

// checkQuarantineHolds rejects an operation that would undo part of a quarantine. old is the object before the
// operation.
func (tx *txn) checkQuarantineHolds(op intent.Op, old *intent.Object) error {
	if op.Method == intent.Delete {
		if old.IsQuarantined() && !old.IsRetired() {
			return intent.Errorf(intent.Conflict, "the cluster is quarantined: run `meshwright cluster retire %s` before you delete it",
				op.Path.ShortClusterName())
		}
		return nil
	}
	switch spec := op.Object.Spec.(type) {
	case *v1.ClusterSpec:
		if old.IsQuarantined() && spec.TrustDomain != "" && spec.TrustDomain != old.ClusterSpec().TrustDomain {
			return intent.Errorf(intent.Conflict,
				"the cluster is quarantined, so its trust domain can't be edited: run `meshwright cluster release %s --new-trust-domain`",
				op.Path.ShortClusterName())
		}
	case *intent.AgentSpec:
		if len(spec.JoinTokens) > 0 {
			return tx.next.CheckNotShutOut(op.Path.Parent())
		}
	case *intent.JoinRequestSpec:
		return tx.next.CheckNotShutOut(op.Path.RequestedCluster())
	}
	return nil
}
