package rules

import (
	"time"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
)

// QuarantineChange starts the quarantine of a cluster, or ends it.
type QuarantineChange struct {
	Cluster   intent.Path
	IsRelease bool
}

// changeQuarantine applies a Quarantine command. No other object can prevent it.
func (tx *txn) changeQuarantine(q *QuarantineChange) error {
	if q == nil || q.Cluster.Kind() != intent.KindCluster {
		return intent.Errorf(intent.Malformed, "a quarantine needs the path of a cluster")
	}
	old := tx.base.Get(q.Cluster)
	if old == nil {
		return intent.Errorf(intent.NotFound, "the %s does not exist", document.Mention(q.Cluster))
	}
	if old.IsQuarantined() != q.IsRelease {
		return nil
	}
	record := *old
	record.Metadata.ResourceVersion, record.Metadata.UpdatedAt = tx.revision.String(), tx.at
	if record.Metadata.QuarantinedAt = tx.at; q.IsRelease {
		record.Metadata.QuarantinedAt = time.Time{}
	}
	tx.Put(&record)
	tx.revokeCredentials(q.Cluster) // a release, too: another CA may have issued certificates meanwhile
	return nil
}

// revokeCredentials revokes the certificates, join tokens and join requests of a cluster.
func (tx *txn) revokeCredentials(cluster intent.Path) {
	agent := tx.base.Agent(cluster)
	agent.JoinTokens, agent.CertificatesValidFrom = nil, tx.base.NextRevocation(cluster, tx.at)
	tx.put(intent.PutOp(intent.AgentPath(cluster), &agent), tx.base.Get(intent.AgentPath(cluster)))
	for o := range tx.base.List(intent.KindJoinRequest, intent.JoinRequestsOf(cluster)) {
		tx.Delete(o.Path)
	}
}

// checkQuarantineHolds refuses an operation that would undo a part of a quarantine. old is the object before it.
func (tx *txn) checkQuarantineHolds(op intent.Op, old *intent.Object) error {
	const reason = "the cluster is quarantined, and its record keeps the trust domain %s out of patterns: run `meshwright cluster release %s` before you %s"
	if op.Method == intent.Delete {
		if old.IsQuarantined() {
			return intent.Errorf(intent.Conflict, reason, old.ClusterSpec().TrustDomain, op.Path.ClusterName(), "delete it")
		}
		return nil
	}
	switch spec := op.Object.Spec.(type) {
	case *intent.ClusterSpec:
		if old.IsQuarantined() && spec.TrustDomain != old.ClusterSpec().TrustDomain {
			return intent.Errorf(intent.Conflict, reason, old.ClusterSpec().TrustDomain, op.Path.ClusterName(), "change that")
		}
	case *intent.AgentSpec:
		if len(spec.JoinTokens) > 0 {
			return tx.next.CheckQuarantine(op.Path.Parent())
		}
	case *intent.JoinRequestSpec:
		return tx.next.CheckQuarantine(op.Path.RequestedCluster())
	}
	return nil
}
