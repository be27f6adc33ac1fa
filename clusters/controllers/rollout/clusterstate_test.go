package rollout

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestSilentClusters checks clusters that flap or are deleted.
func TestSilentClusters(t *testing.T) {
	store := fleettest.Fleet(t, 2)
	rollout := start(t, store, firstWave("c0"), split(t, "v1"))
	if d := decideFromStates(store.State(), specOf(store.State(), rollout), nil, fleettest.Epoch); d.Action != waves.Pause {
		t.Errorf("without its first wave: %v", d)
	}
	var w watch
	var states map[string]ClusterState
	for i := range 30 {
		flapping := map[string]response.RolloutCluster{"edge/c0": {Sync: response.Condition{State: []response.State{response.StateOffline, response.StatePending}[i%2]}}}
		states = w.observe(waves.Progressing, flapping, fleettest.Epoch.Add(time.Duration(i)*time.Minute))
	}
	if d := decideFromStates(store.State(), specOf(store.State(), rollout), states, fleettest.Epoch); d.Action != waves.Abort {
		t.Errorf("after half an hour of flapping: %v", d)
	}
}

// TestRebootingCluster checks that the time that a cluster needs after each reboot does not add up to the timeout,
// and that neither a reboot nor a flapping connection excuses a lasting problem.
func TestRebootingCluster(t *testing.T) {
	type period struct {
		state  response.State
		length time.Duration
	}
	const pending, unverified, degraded, off = response.StatePending, response.StateUnverified, response.StateDegraded, response.StateOffline
	const outcomeOfPending, outcomeOfDegraded = "has not acknowledged the change within 10m: ", "has been degraded for 10m since the change: "
	for name, tc := range map[string]struct {
		periods []period
		want    string
	}{
		"many reboots":                {slices.Repeat([]period{{unverified, 2 * time.Minute}, {pending, 2 * time.Minute}, {off, 30 * time.Second}}, 10), "absent"},
		"switched off while pending":  {[]period{{pending, 9 * time.Minute}, {off, time.Hour}, {pending, 9 * time.Minute}}, ""},
		"switched off while degraded": {[]period{{degraded, 9 * time.Minute}, {off, time.Hour}, {degraded, 9 * time.Minute}}, ""},
		"pending after a reboot":      {[]period{{off, time.Minute}, {pending, 11 * time.Minute}}, outcomeOfPending},
		"degraded after a reboot":     {[]period{{off, time.Minute}, {degraded, 11 * time.Minute}}, outcomeOfDegraded},
		"a flapping connection":       {slices.Repeat([]period{{pending, time.Minute}, {off, 3 * time.Second}}, 11), outcomeOfPending},
	} {
		var w watch
		var strategy waves.Strategy
		strategy.Normalize()
		now, failure, last := fleettest.Epoch, "", ClusterState{}
		for _, p := range tc.periods {
			c := response.RolloutCluster{Sync: response.Condition{State: p.state}}
			if p.state == degraded {
				c.Sync.State, c.Health.State = response.StateInSync, degraded
			}
			for end := now.Add(p.length); now.Before(end); now = now.Add(time.Second) {
				last = w.observe(waves.Progressing, map[string]response.RolloutCluster{"shop": c}, now)["shop"]
				failure = cmp.Or(failure, last.failure(&strategy))
			}
		}
		got := failure
		if got == "" && last.isAbsent(&strategy) {
			got = "absent"
		}
		if got != tc.want {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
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
		"without dependencies":    {waves.Progress{Phase: waves.Progressing, Reached: 1, Steps: []waves.Step{{Wave: 1}, {Wave: 2}}}, waves.Promote, false},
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
		if d := decideFromStates(store.State(), specOf(store.State(), rollout), states, fleettest.Epoch); d.Action != want {
			t.Errorf("after %s the decision is %v, want %q", lasted, d, want)
		}
	}
}
