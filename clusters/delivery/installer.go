package delivery

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// installerReport is the last report of a cluster's installer.
type installerReport struct {
	response.InstallerStatus
	isCurrent bool // the report is about the current bundle
	hasAll    bool // the installer also applies the types that are normally sent over xDS
}

// newInstallerReport compares the last report with the current bundle. It returns nil if no
// installer has reported.
func newInstallerReport(st *state.State, summary *snapshot.Summary) *installerReport {
	stored := st.ClusterStatus(summary.Cluster).Installer
	if stored == nil {
		return nil
	}
	out := &installerReport{InstallerStatus: response.InstallerStatus{
		State: response.StatePending, Revision: stored.Revision, At: stored.At, Failed: stored.Failed, Objects: stored.Failures,
		Repairs: stored.Repairs, Error: stored.Error,
	}}
	if out.Error != "" { // the state of the objects is unknown
		return out
	}
	if isBundleHash(stored.Version, summary) {
		// An agent's hash doesn't match here if it only covers copies of the policies, which don't replace xDS.
		hasAll := stored.Version == summary.Version(func(*resource.Type) bool { return true })
		out.State = response.StateInSync
		out.isCurrent = true
		out.hasAll = hasAll
	}
	if out.State == response.StateInSync && out.Failed > 0 {
		out.State = response.StateFailed
		if out.isOnlyWaiting() {
			out.State = response.StatePending
		}
	}
	if out.pause() != nil {
		out.State = response.StateFailed
	}
	return out
}

// pause returns the failure of the whole bundle, which an installer reports while it has paused updates or repairs, or nil.
func (r *installerReport) pause() *intent.FailedObject {
	for i, f := range r.Objects {
		if f.Kind == intent.BundleKind && !f.IsPending {
			return &r.Objects[i]
		}
	}
	return nil
}

// isOnlyWaiting reports whether the report lists at least one object, and every listed object is pending.
func (r *installerReport) isOnlyWaiting() bool {
	return len(r.Objects) > 0 && !slices.ContainsFunc(r.Objects, func(o intent.FailedObject) bool { return !o.IsPending })
}

// explainMissingInstaller explains why the state of the objects that are delivered only in the bundle is
// unknown.
func (e *evidence) explainMissingInstaller() string {
	if e.agent != nil && e.agent.OnlyRelays {
		return "some objects must be applied to the API server, but the agent only relays xDS: grant the agent permissions, or run an installer"
	}
	return "some objects are delivered in the bundle, but no installer has reported"
}
