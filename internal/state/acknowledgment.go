package state

import (
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// maxAcknowledgmentText limits the length of an acknowledgment's type and
// version.
const maxAcknowledgmentText = 200

func acknowledgmentKey(cluster intent.Path, typ string) string { return string(cluster) + "\x00" + typ }

// isReport reports whether the acknowledgments of a type say anything of a cluster's configuration.
func isReport(typ string) bool {
	return typ != deletionType && typ != intent.ClaimType
}

// Acknowledged returns the acknowledgments of a cluster, by type. It is empty
// if the cluster is unknown or has never acknowledged anything.
func (s *Set) Acknowledged(cluster intent.Path) map[string]intent.Acknowledgment {
	out := map[string]intent.Acknowledgment{}
	prefix := acknowledgmentKey(cluster, "")
	open(s.acknowledged).Ascend(prefix, func(key string, c intent.Acknowledgment) bool {
		if !strings.HasPrefix(key, prefix) {
			return false
		}
		if isReport(c.Type) {
			out[c.Type] = c
		}
		return true
	})
	return out
}

// HasAcknowledgments reports whether a cluster has ever confirmed anything. For "" it reports whether any has.
//
//go:noinline
func (s *Set) HasAcknowledgments(cluster intent.Path) (has bool) {
	open(s.acknowledged).Ascend(acknowledgmentKey(cluster, ""), func(_ string, a intent.Acknowledgment) bool {
		isOfCluster := cluster == "" || a.Cluster == cluster
		has = isOfCluster && isReport(a.Type)
		return isOfCluster && !has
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

// acknowledge returns s with new acknowledgments, at the same revision, or s
// itself if none is new. It skips clusters that do not exist: one may have been
// deleted while the command was on its way.
func (s *Set) acknowledge(c Command) (*Set, Result, error) {
	tx, changed := begin(s, c.At), false
	tx.next.revision = s.revision
	for i, n := range c.Acknowledgments {
		if n.Type == "" || len(n.Type) > maxAcknowledgmentText || len(n.Version) > maxAcknowledgmentText {
			return s, Result{Revision: s.revision}, intent.Errorf(intent.Malformed,
				"acknowledgment %d: its type must be of 1 to %d bytes, its version of at most %d", i, maxAcknowledgmentText, maxAcknowledgmentText)
		}
		n.Sanitize()
		n.At = normalizeTime(n.At)
		key := acknowledgmentKey(n.Cluster, n.Type)
		known, ok := open(tx.next.acknowledged).Get(key)
		if n.Cluster.Kind() != intent.KindCluster || s.Get(n.Cluster) == nil || s.IsQuarantined(n.Cluster) || ok && !supersedes(n, known) {
			continue
		}
		tx.acknowledged().Set(key, n)
		tx.confirmSnapshot(n)
		changed = true
		if n.Agent != nil && n.Agent.OnlyRelays {
			tx.forgetInstallation(n.Cluster)
		}
	}
	if !changed {
		return s, Result{Revision: s.revision}, nil
	}
	return tx.next, Result{Revision: s.revision}, nil
}

// confirmSnapshot keeps the snapshot that a good report of an agent is about, because the next report
// may be a bad one. No cluster can confirm a revision that the store has not reached.
func (tx *txn) confirmSnapshot(report intent.Acknowledgment) {
	known := tx.next.Acknowledgment(report.Cluster, intent.SnapshotType)
	if report.Agent.IsExact() && known.Revision < report.Revision && report.Revision <= tx.base.revision {
		tx.acknowledged().Set(acknowledgmentKey(report.Cluster, intent.SnapshotType), intent.Acknowledgment{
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
func (tx *txn) forgetInstallation(cluster intent.Path) {
	key := acknowledgmentKey(cluster, intent.BundleType)
	if report, _ := open(tx.next.acknowledged).Get(key); report.IsFromAgent {
		tx.acknowledged().Delete(key)
	}
}

// deletionType is the type of the tombstone that takes the place of a deleted cluster's acknowledgments.
// Its time is that of [Set.RevokedBefore].
const deletionType = "deleted"

// IsDeletedCluster reports whether a cluster was deleted, and has not been created again.
//
//go:noinline
func (s *Set) IsDeletedCluster(cluster intent.Path) bool {
	_, hasTombstone := open(s.acknowledged).Get(acknowledgmentKey(cluster, deletionType))
	return hasTombstone && s.Get(cluster) == nil
}

// forgetAcknowledgments replaces the acknowledgments of a deleted cluster with a tombstone.
func (tx *txn) forgetAcknowledgments(cluster intent.Path) {
	for _, typ := range slices.AppendSeq([]string{intent.ClaimType}, maps.Keys(tx.next.Acknowledged(cluster))) {
		tx.acknowledged().Delete(acknowledgmentKey(cluster, typ))
	}
	tx.rememberRevocation(cluster, tx.base.RevokedBefore(cluster))
}
