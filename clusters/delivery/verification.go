package delivery

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
)

// Verify returns acknowledgments as the store may keep them. The report of an installer or an agent names its own
// revision, by which it confirms rollouts, retentions and deletions. It keeps that revision only if its hash is
// that of a configuration which the cluster was sent, and otherwise gets revision 0, which confirms nothing.
// Acknowledgments over xDS stay as they are, because their stream knows what it has sent.
func (o *Observer) Verify(set *state.Set, acknowledgments ...intent.Acknowledgment) []intent.Acknowledgment {
	out, h := slices.Clone(acknowledgments), o.newHistory(set, "")
	for i, a := range out {
		if a.Type == intent.BundleType || a.Type == intent.AgentType {
			out[i].Revision = o.verifiedRevision(h, a)
		}
	}
	return out
}

// verifiedRevision returns the revision for which a report counts. Only a report that is behind needs the history.
func (o *Observer) verifiedRevision(h *history, report intent.Acknowledgment) intent.Revision {
	if report.Revision == 0 || report.Version == "" {
		return 0
	}
	if report.Revision <= h.current.Revision() {
		if o.isBuilt(report.Revision) && isReportAbout(report, o.Snapshots.Summary(report.Cluster)) {
			return report.Revision
		}
		if then := h.snapshotAt(report.Revision, report.Cluster); then != nil && isReportAbout(report, then.Summary()) {
			return report.Revision
		}
	}
	if known := h.current.Acknowledgment(report.Cluster, report.Type); known.Version == report.Version {
		return min(known.Revision, report.Revision) // the history may have lost it since
	}
	return 0
}

// isReportAbout reports whether a report has the hash of a configuration, which may be nil.
func isReportAbout(report intent.Acknowledgment, summary *snapshot.Summary) bool {
	switch {
	case summary == nil:
		return false
	case report.Type == intent.AgentType:
		return report.Version == summary.XDSHash()
	}
	_, isKnown := findChannel(report.Version, summary)
	return isKnown
}
