package state

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// A quarantined cluster keeps its record, and the store treats it as absent otherwise: no choice
// includes it, so it has no objects and is in no other cluster's, and its roles don't count. The mark
// is metadata that only the command Quarantine writes. No file, rollback or rollout can carry it away.
//
// The record must stay as long as the quarantine, with its trust domain: patterns exclude only the
// trust domains of registered clusters.

// QuarantineChange starts the quarantine of a cluster, or ends it.
type QuarantineChange struct {
	Cluster   intent.Path `json:"cluster"`
	IsRelease bool        `json:"release,omitempty"`
}

// IsQuarantined reports whether a cluster exists and is quarantined.
func (s *Set) IsQuarantined(cluster intent.Path) bool { return s.Get(cluster).IsQuarantined() }

// CheckQuarantine returns an [intent.Error] if a cluster is quarantined.
func (s *Set) CheckQuarantine(cluster intent.Path) error {
	if !s.IsQuarantined(cluster) {
		return nil
	}
	return intent.Errorf(intent.Conflict, "the cluster %s is quarantined: an admin can end that with `meshwright cluster release %[1]s`", cluster.ClusterName())
}

// ChangesQuarantine reports whether the change starts or ends the quarantine of a cluster that stays registered.
func (c Change) ChangesQuarantine() bool {
	return c.Old != nil && c.New != nil && c.Old.IsQuarantined() != c.New.IsQuarantined()
}

// changeQuarantine applies a Quarantine command. No other object can prevent it.
func (tx *txn) changeQuarantine(q *QuarantineChange) error {
	if q == nil || q.Cluster.Kind() != intent.KindCluster {
		return intent.Errorf(intent.Malformed, "a quarantine needs the path of a cluster")
	}
	old := tx.base.Get(q.Cluster)
	if old == nil {
		return intent.Errorf(intent.NotFound, "the cluster %s does not exist", q.Cluster)
	}
	if old.IsQuarantined() != q.IsRelease {
		return nil
	}
	record := *old
	record.Metadata.ResourceVersion, record.Metadata.UpdatedAt = tx.next.revision.String(), tx.next.at
	if record.Metadata.QuarantinedAt = tx.next.at; q.IsRelease {
		record.Metadata.QuarantinedAt = time.Time{}
	}
	tx.replace(q.Cluster, old, &record)
	tx.revokeCredentials(q.Cluster) // a release, too: another CA may have issued certificates meanwhile
	return nil
}

// revokeCredentials revokes the certificates, join tokens and join requests of a cluster.
func (tx *txn) revokeCredentials(cluster intent.Path) {
	agent := tx.base.Agent(cluster)
	agent.JoinTokens, agent.CertificatesValidFrom = nil, tx.base.NextRevocation(cluster, tx.next.at)
	tx.put(tx.base.PutAgent(cluster, agent), tx.base.Get(intent.AgentPath(cluster)))
	for o := range tx.base.List(intent.KindJoinRequest, intent.JoinRequestsOf(cluster)) {
		tx.replace(o.Path, o, nil)
	}
}

// checkQuarantineHolds refuses an operation that would undo a part of a quarantine. old is the object before it.
func (tx *txn) checkQuarantineHolds(op intent.Op, old *intent.Object) error {
	const reason = "the cluster is quarantined, and its record keeps the trust domain %s out of patterns: run `meshwright cluster release %s` before you %s"
	if op.Method == intent.Delete {
		if old.IsQuarantined() {
			return intent.Errorf(intent.Conflict, reason, trustDomainOf(old), op.Path.ClusterName(), "delete it")
		}
		return nil
	}
	switch spec := op.Object.Spec.(type) {
	case *intent.ClusterSpec:
		if old.IsQuarantined() && spec.TrustDomain != trustDomainOf(old) {
			return intent.Errorf(intent.Conflict, reason, trustDomainOf(old), op.Path.ClusterName(), "change that")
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

// keepQuarantines gives the records of a restored backup the store's quarantines, and keeps the quarantined
// clusters that the backup lacks. The backup's own quarantines hold, too.
func (tx *txn) keepQuarantines() {
	for own := range tx.base.List(intent.KindCluster, "") {
		restored := tx.next.Get(own.Path)
		if !own.IsQuarantined() || restored == own {
			continue
		}
		kept := *own
		spec := *own.Spec.(*intent.ClusterSpec)
		if spec.Authorities = nil; restored != nil { // the backup may give its names to another cluster
			kept, spec = *restored, *restored.Spec.(*intent.ClusterSpec)
		}
		spec.TrustDomain, kept.Spec, kept.Metadata.QuarantinedAt = trustDomainOf(own), &spec, own.Metadata.QuarantinedAt
		tx.seen[own.Path] = true // the restore has noted the change
		tx.replace(own.Path, restored, &kept)
		tx.restoreObject(&kept, own)
	}
}
