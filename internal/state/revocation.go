package state

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// RevokedBefore returns the time of a cluster's last revocation: certificates that name the cluster and were
// issued earlier don't count, whichever CA has issued them. It outlasts the cluster's deletion, so that neither
// a restore nor a new cluster of the same name makes them valid again.
func (s *Set) RevokedBefore(cluster intent.Path) time.Time {
	return later(s.Agent(cluster).CertificatesValidFrom, s.Acknowledgment(cluster, deletionType).At)
}

// NextRevocation returns the CertificatesValidFrom that revokes all certificates which a cluster has got until now.
func (s *Set) NextRevocation(cluster intent.Path, now time.Time) time.Time {
	// Certificates have no fractions of seconds, and may be from this second.
	return later(now.Truncate(time.Second), s.AgentCertificatesValidFrom(cluster).Add(time.Second))
}

// rememberRevocation stores a time for [Set.RevokedBefore] in the tombstone of a cluster.
func (tx *txn) rememberRevocation(cluster intent.Path, before time.Time) {
	before = later(before, tx.next.Acknowledgment(cluster, deletionType).At)
	tx.acknowledged().Set(acknowledgmentKey(cluster, deletionType), intent.Acknowledgment{Cluster: cluster, Type: deletionType, At: before})
}

// revokePredecessor revokes the certificates of a deleted cluster whose name is registered again. The time of the
// registration does that, unless the cluster was just revoked: its later certificates may then begin in the future.
// Neither does it if the record is from an export, which has the time of the first registration.
func (tx *txn) revokePredecessor(record *intent.Object) {
	tombstone, now := tx.next.Acknowledgment(record.Path, deletionType), tx.next.at.Truncate(time.Second)
	switch last := tombstone.At; {
	case !last.IsZero() && !last.Before(now):
		tx.rememberRevocation(record.Path, last.Add(time.Second))
	case tombstone.Type != "" && record.Metadata.CreatedAt.Before(now):
		tx.rememberRevocation(record.Path, now)
	}
}

// keepRevocations remembers the revocations of the clusters that a restore deletes, and of those that the backup
// knows as deleted.
func (tx *txn) keepRevocations(backup *Set) {
	for o := range tx.base.List(intent.KindAgent, "") {
		cluster := o.Path.Parent()
		if before := tx.base.RevokedBefore(cluster); !before.IsZero() && tx.next.Get(cluster) == nil {
			tx.rememberRevocation(cluster, before)
		}
	}
	for _, a := range open(backup.acknowledged).Scan {
		if a.Type == deletionType {
			tx.rememberRevocation(a.Cluster, a.At)
		}
	}
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
