package state

import (
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

func acknowledgmentKey(cluster intent.Path, typ string) string { return string(cluster) + "\x00" + typ }

// Acknowledged returns the acknowledgments of a cluster, by type. It is empty
// if the cluster is unknown or has never acknowledged anything.
func (s *Set) Acknowledged(cluster intent.Path) map[string]intent.Acknowledgment {
	out := map[string]intent.Acknowledgment{}
	prefix := acknowledgmentKey(cluster, "")
	open(s.acknowledged).Ascend(prefix, func(key string, c intent.Acknowledgment) bool {
		if !strings.HasPrefix(key, prefix) {
			return false
		}
		out[c.Type] = c
		return true
	})
	return out
}

// HasAcknowledgments reports whether a cluster has ever confirmed anything. For "" it reports whether any has.
//
//go:noinline
func (s *Set) HasAcknowledgments(cluster intent.Path) (has bool) {
	open(s.acknowledged).Ascend(acknowledgmentKey(cluster, ""), func(_ string, a intent.Acknowledgment) bool {
		has = cluster == "" || a.Cluster == cluster
		return false
	})
	return has
}

// AgentReport returns the acknowledgment of type [intent.AgentType], which is zero if there is none.
func (s *Set) AgentReport(cluster intent.Path) intent.Acknowledgment {
	return s.Acknowledgment(cluster, intent.AgentType)
}

// Acknowledgment returns a cluster's acknowledgment of one type, which is zero if there is none.
//
//go:noinline
func (s *Set) Acknowledgment(cluster intent.Path, typ string) intent.Acknowledgment {
	a, _ := open(s.acknowledged).Get(acknowledgmentKey(cluster, typ))
	return a
}

// Facts returns the acknowledgment of type [intent.FactsType], which is zero if there is none.
//
//go:noinline
func (s *Set) Facts(cluster intent.Path) intent.Acknowledgment {
	a, _ := open(s.acknowledged).Get(acknowledgmentKey(cluster, intent.FactsType))
	return a
}

// InstallerReport returns the acknowledgment of type [intent.BundleType], which is zero if there is none.
//
//go:noinline
func (s *Set) InstallerReport(cluster intent.Path) intent.Acknowledgment {
	a, _ := open(s.acknowledged).Get(acknowledgmentKey(cluster, intent.BundleType))
	return a
}

// acknowledge stores a report unless a newer one is known. It ignores the reports of clusters that were deleted
// or quarantined while the outcome was on its way.
func (tx *Txn) acknowledge(a intent.Acknowledgment) {
	if record := tx.next.Get(a.Cluster); record == nil || record.IsQuarantined() {
		return
	}
	key := acknowledgmentKey(a.Cluster, a.Type)
	if known, ok := get(tx.next.acknowledged, key); ok && !supersedes(a, known) {
		return
	}
	writable(tx, &tx.next.acknowledged).Set(key, a)
	tx.confirmSnapshot(a)
	if a.Agent != nil && a.Agent.OnlyRelays {
		tx.forgetInstallation(a.Cluster)
	}
}

// confirmSnapshot keeps the snapshot that a good report of an agent is about, because the next report
// may be a bad one. No cluster can confirm a revision that the store has not reached.
func (tx *Txn) confirmSnapshot(report intent.Acknowledgment) {
	known := tx.next.Acknowledgment(report.Cluster, intent.SnapshotType)
	if report.Agent.IsExact() && known.Revision < report.Revision && report.Revision <= tx.base.revision {
		writable(tx, &tx.next.acknowledged).Set(acknowledgmentKey(report.Cluster, intent.SnapshotType), intent.Acknowledgment{
			Cluster: report.Cluster, Type: intent.SnapshotType, Version: report.Version, Revision: report.Revision, At: report.At,
		})
	}
}

// supersedes reports whether n is newer than the known acknowledgment. An istiod that
// reconnects to another node may be reported by both, in either order. The revision decides
// which is newer; the nodes' clocks decide only within one revision or one bundle, for agents,
// and for a report without a revision, which is about a configuration that the hub does not know.
func supersedes(a intent.Acknowledgment, known intent.Acknowledgment) bool {
	isSameBundle := a.Type == intent.BundleType && a.Version == known.Version
	if a.Revision != known.Revision && a.Revision > 0 && !isSameBundle && a.Agent == nil && !a.IsFromAgent && !known.IsFromAgent {
		return a.Revision > known.Revision
	}
	return a.At.After(known.At)
}

// forgetInstallation removes an agent's report about a bundle, which says nothing once the agent
// has lost its permissions.
func (tx *Txn) forgetInstallation(cluster intent.Path) {
	key := acknowledgmentKey(cluster, intent.BundleType)
	if report, _ := open(tx.next.acknowledged).Get(key); report.IsFromAgent {
		writable(tx, &tx.next.acknowledged).Delete(key)
	}
}

// resetStatus deletes the status of a cluster.
func (tx *Txn) resetStatus(cluster intent.Path) {
	for typ := range tx.next.Acknowledged(cluster) {
		writable(tx, &tx.next.acknowledged).Delete(acknowledgmentKey(cluster, typ))
	}
	writable(tx, &tx.next.claims).Delete(cluster)
}
