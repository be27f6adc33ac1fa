package delivery

import (
	"fmt"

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
	hasAll bool // the installer also applies the types that go over xDS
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
	if out.Error != "" { // nothing is known of the objects
		return out
	}
	if channel, isCurrent := findChannel(stored.Version, summary); isCurrent {
		out.State, out.hasAll = response.StateInSync, channel == ""
	}
	if out.State == response.StateInSync && out.Failed > 0 {
		out.State = response.StateRejected
	}
	return out
}

// findChannel returns the channel whose bundle of a configuration has a hash.
func findChannel(hash string, summary *snapshot.Summary) (channel intent.Delivery, isFound bool) {
	for _, channel := range []intent.Delivery{"", intent.DeliverBundle, bundle.WithoutXDS} {
		if hash == summary.Version(func(t *resource.Type) bool { return bundle.IsDeliveredBy(channel, summary, t) }) {
			return channel, true
		}
	}
	return "", false
}

// objectState returns the state of one object according to the report, which may be nil, and the
// reason for it.
func (i *installerReport) objectState(o *resource.Resource, needsBundle bool) (response.State, string) {
	if i != nil && i.Error != "" && needsBundle {
		return response.StatePending, i.explainError()
	}
	if i == nil || i.State == response.StatePending || !needsBundle && !i.hasAll {
		return response.StatePending, ""
	}
	for _, f := range i.Objects {
		if f.Kind == o.Type.Kind && (f.Name == "*" || f.Namespace == o.Namespace && f.Name == o.Name) {
			return response.StateRejected, "the installer could not apply " + f.Kind + " " + o.FullName() + ": " + f.Message
		}
	}
	if i.Failed > len(i.Objects) {
		return response.StatePending, fmt.Sprintf("the installer could not apply %d objects, of which the store knows only the first %d", i.Failed, len(i.Objects))
	}
	return response.StateInSync, ""
}

func (i *installerReport) explainError() string { return "the agent can't apply objects: " + i.Error }

// explainMissingInstaller says why nothing is known of the objects that only the bundle delivers.
func (e *evidence) explainMissingInstaller() string {
	if e.agent != nil && e.agent.OnlyRelays {
		return "some objects must be applied to the API server, and the agent only relays: give it permissions, or run an installer"
	}
	return "some objects are delivered in the bundle, and no installer has reported"
}
