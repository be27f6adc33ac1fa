package state

import (
	"cmp"
	"maps"

	"github.com/meshwright/meshwright/api/intent"
)

// ClusterStatus returns a cluster's reports, which the caller must not modify. The result is empty if the
// cluster is unknown or has never reported anything.
//
//go:noinline // see tree.go
func (s *State) ClusterStatus(cluster intent.Path) intent.ClusterStatus {
	status, _ := get(s.statuses, cluster)
	return status
}

// HasAcknowledgments reports whether cluster has ever acknowledged or reported anything. If cluster is "", it
// reports whether any cluster has.
//
//go:noinline // see tree.go
func (s *State) HasAcknowledgments(cluster intent.Path) bool {
	if cluster == "" {
		return open(s.statuses).Len() > 0
	}
	return !s.ClusterStatus(cluster).IsEmpty()
}

// AgentStatus returns the last report from a cluster's agent, or the zero value if there is none.
func (s *State) AgentStatus(cluster intent.Path) intent.AgentStatus {
	return *cmp.Or(s.ClusterStatus(cluster).Agent, &intent.AgentStatus{})
}

// AcknowledgedSnapshot returns the last snapshot that all of a cluster's istiods had, or the zero value if
// there is none.
func (s *State) AcknowledgedSnapshot(cluster intent.Path) intent.Acknowledgment {
	return *cmp.Or(s.ClusterStatus(cluster).Snapshot, &intent.Acknowledgment{})
}

// Facts returns a cluster's last reported facts, or the zero value if there are none.
func (s *State) Facts(cluster intent.Path) intent.FactsStatus {
	return *cmp.Or(s.ClusterStatus(cluster).Facts, &intent.FactsStatus{})
}

// InstallerStatus returns the last report about a cluster's bundle, or the zero value if there is none.
func (s *State) InstallerStatus(cluster intent.Path) intent.InstallerStatus {
	return *cmp.Or(s.ClusterStatus(cluster).Installer, &intent.InstallerStatus{})
}

// updateStatus stores each report in update unless a newer report is already stored. It ignores reports from
// clusters that were deleted, quarantined or retired while the outcome was in flight.
func (tx *Txn) updateStatus(update intent.ClusterStatus) {
	if record := tx.next.Get(update.Cluster); record == nil || record.IsShutOut() {
		return
	}
	s := tx.next.ClusterStatus(update.Cluster)
	types := maps.Clone(update.Types)
	maps.DeleteFunc(types, func(name string, a intent.Acknowledgment) bool {
		known, ok := s.Types[name]
		return ok && !supersedes(a, known)
	})
	s = s.With(intent.ClusterStatus{Cluster: update.Cluster, Types: types})

	if a := update.Agent; a != nil && (s.Agent == nil || a.At.After(s.Agent.At)) {
		s.Agent = a
		// An exact report also acknowledges its snapshot. Record that separately, because the next report may
		// not be exact. A cluster can't acknowledge a revision that the store has not reached.
		acknowledgesNewer := a.Report.IsExact() && tx.next.AcknowledgedSnapshot(s.Cluster).Revision < a.Revision
		if acknowledgesNewer && a.Revision <= tx.base.revision {
			s.Snapshot = new(a.Acknowledgment)
		}
		// An agent's bundle report is obsolete once the agent has lost its permissions.
		if a.Report != nil && a.Report.OnlyRelays && tx.next.InstallerStatus(s.Cluster).IsFromAgent {
			s.Installer = nil
		}
	}
	if a := update.Snapshot; a != nil && (s.Snapshot == nil || supersedes(*a, *s.Snapshot)) {
		s.Snapshot = a
	}
	if i := update.Installer; i != nil && (s.Installer == nil || supersedesInstaller(i, s.Installer)) {
		s.Installer = i
	}
	if f := update.Facts; f != nil && (s.Facts == nil || f.At.After(s.Facts.At)) {
		s.Facts = f
	}
	writable(tx, &tx.next.statuses).Set(s.Cluster, s)
}

// supersedes reports whether a is newer than the known acknowledgment. When an istiod reconnects to another
// node, both nodes may report it, in either order, so the revision determines which report is newer. Timestamps
// are compared only if the revisions are equal, or if a has no revision because it describes a configuration
// that the hub does not recognize.
func supersedes(a, known intent.Acknowledgment) bool {
	if a.Revision != known.Revision && a.Revision > 0 {
		return a.Revision > known.Revision
	}
	return a.At.After(known.At)
}

// supersedesInstaller is like supersedes, but also compares timestamps if both reports are about the same
// bundle or either comes from an agent.
func supersedesInstaller(i, known *intent.InstallerStatus) bool {
	if i.Version == known.Version || i.IsFromAgent || known.IsFromAgent {
		return i.At.After(known.At)
	}
	return supersedes(i.Acknowledgment, known.Acknowledgment)
}

// resetStatus deletes the status of a cluster.
func (tx *Txn) resetStatus(cluster intent.Path) {
	writable(tx, &tx.next.statuses).Delete(cluster)
	writable(tx, &tx.next.registrations).Delete(cluster)
}
