package rules

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// TestStatusUpdates checks that each report in a status update is compared with the stored report of the same
// kind.
func TestStatusUpdates(t *testing.T) {
	type status = intent.ClusterStatus
	type types = map[string]intent.Acknowledgment
	later := intent.Acknowledgment{Version: "a", Revision: 1, At: time.Unix(20, 0)}  // newer by timestamp
	higher := intent.Acknowledgment{Version: "b", Revision: 2, At: time.Unix(10, 0)} // newer by revision
	all := func(byRevision, byClock intent.Acknowledgment) status {
		return status{
			Types: types{"t": byRevision}, Snapshot: &byRevision, Installer: &intent.InstallerStatus{Acknowledgment: byRevision},
			Agent: &intent.AgentStatus{Acknowledgment: byClock, Report: &intent.AgentReport{}}, Facts: &intent.FactsStatus{At: byClock.At},
		}
	}
	relay := &intent.AgentStatus{Acknowledgment: later, Report: &intent.AgentReport{OnlyRelays: true}}
	installed, byAgent := &intent.InstallerStatus{Acknowledgment: higher}, &intent.InstallerStatus{Acknowledgment: later, IsFromAgent: true}
	for name, test := range map[string]struct{ stored, update, want status }{
		"a later time":                {all(higher, higher), all(later, later), all(higher, later)},
		"a higher revision":           {all(later, later), all(higher, higher), all(higher, later)},
		"another type":                {status{Types: types{"t": higher}}, status{Types: types{"u": later}}, status{Types: types{"t": higher, "u": later}}},
		"an agent installs":           {status{Installer: installed}, status{Installer: byAgent}, status{Installer: byAgent}},
		"an agent stops installing":   {status{Installer: byAgent}, status{Agent: relay}, status{Agent: relay, Snapshot: &later}},
		"a relay beside an installer": {status{Installer: installed}, status{Agent: relay}, status{Installer: installed, Agent: relay, Snapshot: &later}},
	} {
		cluster := intent.ClusterPath("acme", "a")
		test.stored.Cluster, test.update.Cluster, test.want.Cluster = cluster, cluster, cluster
		old := mustApply(t, state.New(), Command{Kind: Transact, Ops: []intent.Op{putOp(cluster, &v1.ClusterSpec{}, nil)}})
		old = mustApply(t, old, Command{Kind: Acknowledge, Acknowledgments: []status{test.stored}})
		next := mustApply(t, old, Command{Kind: Acknowledge, Acknowledgments: []status{test.update}})
		next.WithNewStoreID("next") // must clear the versions in the returned State only
		if diff := cmp.Diff([]status{test.stored, test.want}, []status{old.ClusterStatus(cluster), next.ClusterStatus(cluster)}); diff != "" {
			t.Errorf("%s: the old and the new status (-want +got):\n%s", name, diff)
		}
	}
}
