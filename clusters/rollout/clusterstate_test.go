package rollout

import (
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/fleettest"
)

// TestSilentClusters checks clusters that flap or are deleted.
func TestSilentClusters(t *testing.T) {
	store := fleettest.Fleet(t, 2)
	rollout := start(t, store, firstWave("c0"), split(t, "v1"))
	if d := Decide(store.State(), specOf(store.State(), rollout), nil, fleettest.Epoch); d.Action != waves.Cancel {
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
		for range 2 { // the delay restarts at each step
			if waits := w.awaitProxies(&tc.progress, d, now) != d; waits != tc.waits {
				t.Errorf("%s: the rollout waits: %v, want %v", name, waits, tc.waits)
			}
			if now = now.Add(proxyDelay); w.awaitProxies(&tc.progress, d, now) != d {
				t.Errorf("%s: the rollout still waits after the delay", name)
			}
		}
	}
}

// TestDegradedCluster checks that a rollout tolerates a restart in a cluster, but is aborted by a persistent
// problem.
func TestDegradedCluster(t *testing.T) {
	store := fleettest.Fleet(t, 2)
	rollout := start(t, store, firstWave("c0"), split(t, "v1"))
	for lasted, want := range map[time.Duration]waves.Action{time.Minute: "", 10 * time.Minute: waves.Abort} {
		states := map[string]ClusterState{"edge/c0": {State: response.StateDegraded, For: lasted}}
		if d := Decide(store.State(), specOf(store.State(), rollout), states, fleettest.Epoch); d.Action != want {
			t.Errorf("after %s the decision is %v, want %q", lasted, d, want)
		}
	}
}
