package clusters

import (
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// IsInstallerReportDue reports whether the installer report next should be stored now. Repeated repairs of the
// same objects are stored at most once per detailInterval, because another controller may keep modifying those
// objects.
func IsInstallerReportDue(st *state.State, cluster intent.Path, next intent.InstallerStatus, now time.Time) bool {
	last := st.InstallerStatus(cluster)
	isNew := func(r intent.Repair) bool {
		return !slices.ContainsFunc(last.Repairs, func(old intent.Repair) bool { return old.FailedObject == r.FailedObject })
	}
	isSameTime := func(a, b intent.Repair) bool { return a.At.Equal(b.At) }

	switch age := now.Sub(last.At); {
	case next.Version != last.Version || (last.Revision == 0 && next.Revision > 0):
		return true
	case next.Failed != last.Failed || !slices.Equal(next.Failures, last.Failures):
		return true
	case next.Error != last.Error || next.IsFromAgent != last.IsFromAgent:
		return true
	case slices.ContainsFunc(next.Repairs, isNew):
		return true
	case next.Digest != last.Digest || !slices.EqualFunc(next.Repairs, last.Repairs, isSameTime):
		return age >= detailInterval
	default:
		return age >= repeatInterval
	}
}

// RecordInstallation records an agent's report on the objects that it applies to its cluster's API server. It
// replaces the previous report, whether that came from the agent or from an installer.
func (t *Tracker) RecordInstallation(cluster intent.Path, report intent.InstallerStatus) {
	t.mu.Lock()
	defer t.mu.Unlock()
	report.IsFromAgent = true
	report.At = t.now()
	report.Sanitize()
	t.addPending(intent.ClusterStatus{Cluster: cluster, Installer: &report})
}

// FindInstallation returns the cluster's latest installation report if the report matches digest.
func (t *Tracker) FindInstallation(cluster intent.Path, digest string) (intent.InstallerStatus, bool) {
	for _, a := range []*intent.InstallerStatus{t.pendingStatus(cluster).Installer, t.store.State().ClusterStatus(cluster).Installer} {
		if a != nil && a.Digest == digest {
			return *a, true
		}
	}
	return intent.InstallerStatus{}, false
}
