package delivery

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/bundle"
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
	if channel, isCurrent := findChannel(stored.Version, summary); isCurrent {
		out.State, out.isCurrent, out.hasAll = response.StateInSync, true, channel == ""
	}
	if out.State == response.StateInSync && out.Failed > 0 {
		out.State = response.StateRejected
		if out.isOnlyWaiting() {
			out.State = response.StatePending
		}
	}
	return out
}

// isOnlyWaiting reports whether the report lists at least one object, and every listed object is waiting for a
// waypoint.
func (r *installerReport) isOnlyWaiting() bool {
	return len(r.Objects) > 0 && !slices.ContainsFunc(r.Objects, func(o intent.FailedObject) bool { return !o.IsPending })
}

// findChannel returns the delivery channel whose bundle for summary matches hash. An agent's bundle counts as
// [bundle.WithoutXDS], because its copies of the policies don't replace xDS.
func findChannel(hash string, summary *snapshot.Summary) (channel intent.Delivery, isFound bool) {
	for _, channel := range []intent.Delivery{"", intent.DeliverBundle, bundle.WithoutXDS} {
		if hash == summary.Version(func(t *resource.Type) bool { return bundle.IsDeliveredBy(channel, summary, t) }) {
			return channel, true
		}
	}
	return bundle.WithoutXDS, hash == bundle.AgentVersion(summary)
}

// explainMissingInstaller explains why the state of the objects that are delivered only in the bundle is
// unknown.
func (e *evidence) explainMissingInstaller() string {
	if e.agent != nil && e.agent.OnlyRelays {
		return "some objects must be applied to the API server, but the agent only relays xDS: grant the agent permissions, or run an installer"
	}
	return "some objects are delivered in the bundle, but no installer has reported"
}
