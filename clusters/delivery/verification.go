package delivery

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
)

// Verify returns acknowledgments as the store may keep them. The report of an installer or an agent names its own
// revision, by which it confirms rollouts, draining routes and deletions. It keeps that revision only if its hash is
// that of a configuration which the cluster was sent, and otherwise gets revision 0, which confirms nothing.
// Acknowledgments over xDS stay as they are, because their stream knows what it has sent.
func (o *Observer) Verify(st *state.State, acknowledgments ...intent.ClusterStatus) []intent.ClusterStatus {
	out, h := slices.Clone(acknowledgments), o.newHistory(st)
	for i, a := range out {
		if a.Installer != nil {
			out[i].Installer = new(*a.Installer)
			out[i].Installer.Revision = o.verifiedRevision(h, a.Cluster, a.Installer.Acknowledgment, st.InstallerStatus(a.Cluster).Acknowledgment, isBundleHash)
		}
		if a.Facts != nil {
			out[i].Facts = new(*a.Facts)
			out[i].Facts.KnownAddresses = health.KnownAddresses(st, a.Cluster)
		}
		if a.Agent != nil {
			out[i].Agent = new(*a.Agent)
			out[i].Agent.Revision = o.verifiedRevision(h, a.Cluster, a.Agent.Acknowledgment, st.AgentStatus(a.Cluster).Acknowledgment, isXDSHash)
		}
	}
	return out
}

// verifiedRevision returns the revision for which a report counts. Only a report that is behind needs the history.
// known is the stored report of the same kind.
func (o *Observer) verifiedRevision(h *history, cluster intent.Path, report, known intent.Acknowledgment, isHashOf func(string, *snapshot.Summary) bool) intent.Revision {
	if report.Revision == 0 || report.Version == "" {
		return 0
	}
	isAbout := func(summary *snapshot.Summary) bool { return summary != nil && isHashOf(report.Version, summary) }
	if report.Revision <= h.current.Revision() {
		if o.isBuilt(report.Revision) && isAbout(o.Snapshots.Summary(cluster)) {
			return report.Revision
		}
		if then := h.snapshotAt(report.Revision, cluster); then != nil && isAbout(then.Summary()) {
			return report.Revision
		}
	}
	if known.Version == report.Version {
		return min(known.Revision, report.Revision) // the history may have lost it since
	}
	return 0
}

func isXDSHash(hash string, summary *snapshot.Summary) bool { return hash == summary.XDSHash() }

func isBundleHash(hash string, summary *snapshot.Summary) bool {
	_, isKnown := findChannel(hash, summary)
	return isKnown
}
