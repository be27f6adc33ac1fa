package rollout

import (
	"slices"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestRolloutState checks which reports of agents and installers confirm a change.
func TestRolloutState(t *testing.T) {
	const before, after = 1, 100 // revisions
	cluster, known := fleettest.ClusterPath(0), intent.FailedObject{Kind: "Sidecar", Name: "old"}
	snap := snapshot.New(snapshot.Config{}).Build(fleettest.Fleet(t, 2).State(), cluster)
	policy := slices.Collect(snap.Resources(resource.AuthorizationPolicy).All())[0]
	fresh := intent.FailedObject{Kind: "AuthorizationPolicy", Namespace: "shop", Name: policy.Name, Message: "no"}
	refusedBefore := response.TypeStatus{Wanted: "bad", Sent: &response.VersionAt{Version: "bad", Revision: before}, Rejected: &response.Rejection{Version: "bad"}}
	agent := func(revision intent.Revision, synced int, unused intent.FailedObject) intent.ClusterStatus {
		report := &intent.AgentReport{Istiods: []intent.Istiod{{Proxies: 2, SyncedProxies: synced}}, Unused: []intent.UnusedObject{{FailedObject: unused}}}
		return intent.ClusterStatus{Agent: &intent.AgentStatus{Acknowledgment: intent.Acknowledgment{Revision: revision}, Report: report}}
	}
	failing := func(report intent.AgentReport) intent.ClusterStatus {
		return intent.ClusterStatus{Agent: &intent.AgentStatus{Acknowledgment: intent.Acknowledgment{Revision: after}, Report: &report}}
	}
	for _, tc := range []struct {
		report intent.ClusterStatus
		want   string
	}{
		{agent(before, 2, known), "Pending no agent has reported that istiod has the change"},
		{failing(intent.AgentReport{AckError: "no istiod"}), "Unverified no istiod"},
		{failing(intent.AgentReport{AckError: "it is starting", Istiods: []intent.Istiod{{}}, Objects: 9}), "Unverified it is starting"},
		{failing(intent.AgentReport{ReadError: "no token"}), "Unverified no token"},
		{failing(intent.AgentReport{}), "InSync "}, // an agent that is not told to read back
		{failing(intent.AgentReport{Istiods: []intent.Istiod{{}}, ReadError: "the second is down"}), "Unverified the second is down"},
		{agent(after, 0, known), "InSync "},
		{agent(after, 2, fresh), "Rejected istiod does not use AuthorizationPolicy shop/" + policy.Name + ": no"},
		{intent.ClusterStatus{Installer: &intent.InstallerStatus{Acknowledgment: intent.Acknowledgment{Revision: after}, Failed: 21, Failures: []intent.FailedObject{known}}}, "Pending the installer could not apply more objects than before, and the report names only some of them"},
		{intent.ClusterStatus{Installer: &intent.InstallerStatus{Acknowledgment: intent.Acknowledgment{Revision: before}}}, "Pending its installer has not applied the bundle"},
		{intent.ClusterStatus{Installer: &intent.InstallerStatus{Acknowledgment: intent.Acknowledgment{Revision: after}, Failures: []intent.FailedObject{fresh}}}, "Rejected the installer could not apply AuthorizationPolicy shop/" + policy.Name + ": no"},
	} {
		store, strategy := fleettest.Fleet(t, 2), firstWave("c0")
		report := func(a intent.ClusterStatus, at time.Duration) {
			a.Cluster = cluster
			a = a.MapAcknowledgments(func(a intent.Acknowledgment) intent.Acknowledgment {
				return intent.Acknowledgment{Revision: a.Revision, At: fleettest.Epoch.Add(at)}
			})
			if err := store.Run(rules.Command{Kind: rules.Acknowledge, Acknowledgments: []intent.ClusterStatus{a}}); err != nil {
				t.Fatal(err)
			}
		}
		report(agent(before, 2, known), 0)
		rollout := start(t, store, strategy, split(t, "v1"))
		report(tc.report, time.Minute)
		got := delivery.RolloutState(store.State(), specOf(store.State(), rollout), cluster, delivery.RolloutEvidence{
			XDSStatus: response.XDSStatus{Connectivity: response.Connected, ViaAgent: true, Types: []response.TypeStatus{{Wanted: "newer", Acknowledged: &response.VersionAt{Revision: after}}, refusedBefore}},
			Attribution: delivery.Attribution{
				State: store.State(), Rollout: store.State().Get(rollout),
				Snapshot: func() *snapshot.Snapshot { return snap },
				Changed:  func() map[response.ObjectRef]bool { return nil },
			},
		})
		if string(got.Sync.State)+" "+got.Sync.Message != tc.want {
			t.Errorf("got %v, want %s", got, tc.want)
		}
	}
}

// TestSilentClusters checks clusters that never connect, flap, or are deleted.
func TestSilentClusters(t *testing.T) {
	store := fleettest.Fleet(t, 2)
	rollout := start(t, store, firstWave("c0"), split(t, "v1"))
	stateOf := func(c response.Connectivity) response.State {
		return delivery.RolloutState(store.State(), specOf(store.State(), rollout), fleettest.ClusterPath(0), delivery.RolloutEvidence{XDSStatus: response.XDSStatus{Connectivity: c}}).Sync.State
	}
	if got := stateOf(response.Disconnected); got != response.StateDisconnected {
		t.Errorf("a cluster that has not reported since the start is %s", got)
	}
	if d := Decide(store.State(), specOf(store.State(), rollout), nil, fleettest.Epoch); d.Action != waves.Abort {
		t.Errorf("without its first wave: %v", d)
	}
	var w watch
	var states map[string]ClusterState
	for i := range 30 {
		flapping := map[string]response.RolloutCluster{"edge/c0": {Sync: response.Condition{State: []response.State{response.StateDisconnected, response.StatePending}[i%2]}}}
		states = w.observe(waves.Progressing, flapping, fleettest.Epoch.Add(time.Duration(i)*time.Minute))
	}
	if d := Decide(store.State(), specOf(store.State(), rollout), states, fleettest.Epoch); d.Action != waves.Abort {
		t.Errorf("after half an hour of flapping: %v", d)
	}
	if err := store.Run(control(store.State(), rollout, waves.Abort)); err != nil || stateOf(response.NeverSeen) != response.StateInSync {
		t.Errorf("the rollback waits for a cluster that never had the change: %v", err)
	}
}

func TestAwaitProxies(t *testing.T) {
	server := waves.Step{Required: map[waves.Phase][]string{waves.Progressing: {"server"}}}
	for name, tc := range map[string]struct {
		progress waves.Progress
		action   waves.Action
		waits    bool
	}{
		"before the clients":      {waves.Progress{Phase: waves.Progressing, Reached: 1, Steps: []waves.Step{server, {}}}, waves.Promote, true},
		"in a rollback":           {waves.Progress{Phase: waves.RollingBack, Reached: 2, Steps: []waves.Step{server, {}}}, waves.Promote, true},
		"after the last step":     {waves.Progress{Phase: waves.Progressing, Reached: 2, Steps: []waves.Step{server, {}}}, waves.Promote, false},
		"without dependencies":    {waves.Progress{Phase: waves.Progressing, Reached: 1, Steps: []waves.Step{{}, {}}}, waves.Promote, false},
		"when a cluster rejected": {waves.Progress{Phase: waves.Progressing, Reached: 1, Steps: []waves.Step{server, {}}}, waves.Abort, false},
	} {
		w, now, d := new(watch), time.Unix(1, 0), Decision{Action: tc.action}
		for range 2 { // each step waits anew
			if waits := w.awaitProxies(&tc.progress, d, now) != d; waits != tc.waits {
				t.Errorf("%s: the rollout waits: %v, want %v", name, waits, tc.waits)
			}
			if now = now.Add(proxyDelay); w.awaitProxies(&tc.progress, d, now) != d {
				t.Errorf("%s: the rollout still waits after the delay", name)
			}
		}
	}
}
