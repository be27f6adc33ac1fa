package delivery

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/bundle"
)

// Verify returns a copy of acknowledgments that is safe to store. A report from an installer or an agent states
// its own revision, which the hub relies on to complete rollouts, draining routes and deletions. Verify keeps
// that revision only if the report's hash matches a configuration that the cluster was sent. Otherwise it sets
// the revision to 0, which acknowledges nothing. xDS acknowledgments are left unchanged, because the xDS stream
// tracks what it has sent.
func (o *Observer) Verify(st *state.State, acknowledgments ...intent.ClusterStatus) []intent.ClusterStatus {
	out := slices.Clone(acknowledgments)
	h := o.newHistory(st)
	for i, a := range out {
		if a.Installer != nil {
			out[i].Installer = new(*a.Installer)
			out[i].Installer.Revision = o.verifiedRevision(h, a.Cluster, a.Installer.Acknowledgment,
				st.InstallerStatus(a.Cluster).Acknowledgment, isBundleHash)
		}
		if a.Agent != nil {
			out[i].Agent = new(*a.Agent)
			out[i].Agent.Revision = o.verifiedRevision(h, a.Cluster, a.Agent.Acknowledgment,
				st.AgentStatus(a.Cluster).Acknowledgment, isXDSHash)
		}
	}
	return out
}

// verifiedRevision returns the revision that report can be trusted to acknowledge. The history is needed only
// for a report that is behind. known is the stored report of the same kind.
func (o *Observer) verifiedRevision(
	h *history,
	cluster intent.Path,
	report, known intent.Acknowledgment,
	isHashOf func(string, *snapshot.Summary) bool,
) intent.Revision {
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
		return min(known.Revision, report.Revision) // the revision may have been dropped from the history since it was verified
	}
	return 0
}

func isXDSHash(hash string, summary *snapshot.Summary) bool { return hash == summary.XDSHash() }

// isBundleHash reports whether hash identifies the cluster's bundle, or the objects that its agent applies.
func isBundleHash(hash string, summary *snapshot.Summary) bool {
	return hash == summary.Version(summary.IsInBundle) || hash == bundle.AgentVersion(summary)
}
