package rollout

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// The model moves a service from c0 to c3, while c1 and c2 call it.
const oldServer, newServer, modelClusters = 0, 3, 4

// A world is one state of the model: the real store and simulated clusters.
type world struct {
	state    *state.State
	clusters [modelClusters]modelCluster
	pending  *rules.Command // a command that a leader has decided on, which may be committed at any later time
	path     string         // the events that led to this world
}

type modelCluster struct{ hasChange, isAway, refuses bool }

// explorer visits all worlds that one rollout can lead to.
type explorer struct {
	*testing.T
	rollout intent.Path
	old     intent.Spec // the group's spec before the rollout
}

func (m *explorer) progress(w world) *waves.Progress { return &specOf(w.state, m.rollout).Progress }

func (m *explorer) isOffered(w world, i int) bool {
	return w.state.ForCluster(fleettest.ClusterPath(i)).Get(fleettest.GroupPath(0)).Spec != m.old
}

func (m *explorer) isStale(w world) bool {
	return w.pending.Control.IfMatch[0] != w.state.Get(m.rollout).Metadata.ResourceVersion
}

// key returns a string that is equal for worlds with the same possible futures.
func (m *explorer) key(w world) string {
	key := fmt.Sprint(m.progress(w).Phase, m.progress(w).Reached, w.clusters)
	if w.pending != nil {
		key += fmt.Sprint(w.pending.Control.Action, m.isStale(w))
	}
	return key
}

// decide calls the real Decide, as if every cluster had been in its state for the duration lasted.
func (m *explorer) decide(w world, lasted time.Duration) waves.Action {
	states := map[string]ClusterState{}
	for i, e := range w.clusters {
		state := response.StatePending
		switch {
		case e.hasChange == m.isOffered(w, i):
			state = response.StateInSync
		case e.isAway:
			state = response.StateOffline
		case e.refuses && !e.hasChange:
			state = response.StateFailed
		}
		states[fleettest.ClusterPath(i).ClusterName()] = ClusterState{State: state, For: lasted}
	}
	return decideFromStates(w.state, specOf(w.state, m.rollout), states, m.progress(w).Since.Add(lasted)).Action
}

// successors returns all worlds that can directly follow w.
func (m *explorer) successors(w world) (out []world) {
	add := func(what string, change func(*world)) {
		next := w
		change(&next)
		next.path += ", " + what
		out = append(out, next)
	}
	for i, e := range w.clusters {
		add(fmt.Sprint("c", i, " comes or goes"), func(w *world) { w.clusters[i].isAway = !e.isAway })
		if offered := m.isOffered(w, i); !e.isAway && offered != e.hasChange && !e.refuses {
			m.checkPull(w, i, offered)
			add(fmt.Sprint("c", i, " pulls"), func(w *world) { w.clusters[i].hasChange = offered })
		}
	}
	for _, action := range []waves.Action{waves.Pause, waves.Resume, waves.Abort} {
		add(string(action), func(w *world) { w.state, _, _ = rules.Apply(w.state, control(w.state, m.rollout, action)) })
	}
	if w.pending != nil {
		next, _, err := rules.Apply(w.state, *w.pending)
		if (err != nil) != m.isStale(w) {
			m.Fatalf("a decision must count exactly if the rollout has not moved since, got %v after %s", err, w.path)
		}
		add("commit", func(w *world) { w.state, w.pending = next, nil })
		add("the leader dies", func(w *world) { w.pending = nil })
	}
	for _, lasted := range []time.Duration{0, time.Hour} {
		if m.progress(w).Phase.IsFinal() || m.decide(w, lasted) == "" {
			continue
		}
		c := control(w.state, m.rollout, m.decide(w, lasted))
		c.Control.IfMatch = []string{w.state.Get(m.rollout).Metadata.ResourceVersion}
		add("the leader decides to "+string(c.Control.Action), func(w *world) { w.pending = &c })
	}
	return out
}

// checkPull checks that a client is only routed to a cluster that runs the service.
func (m *explorer) checkPull(w world, i int, getsChange bool) {
	if i != oldServer && i != newServer && (getsChange && !w.clusters[newServer].hasChange || !getsChange && w.clusters[oldServer].hasChange) {
		m.Fatalf("c%d is ahead of its server after %s", i, w.path)
	}
}

// checkEnd checks that the change is offered to all clusters or to none, and that no rollout succeeds without its server.
func (m *explorer) checkEnd(w world) {
	phase := m.progress(w).Phase
	for i, e := range w.clusters {
		if phase.IsFinal() && m.isOffered(w, i) != (phase == waves.Succeeded) || phase == waves.Succeeded && i == newServer && !e.hasChange {
			m.Fatalf("the rollout is %s, but c%d is %+v after %s", phase, i, e, w.path)
		}
	}
	isQuiet := phase != waves.Paused && !phase.IsFinal() && !slices.ContainsFunc([]int{0, 1, 2, 3}, func(i int) bool {
		return w.clusters[i].isAway || w.clusters[i].hasChange != m.isOffered(w, i) && !w.clusters[i].refuses
	})
	if isQuiet && m.decide(w, time.Hour) == "" {
		m.Fatalf("all clusters have answered, and the rollout is stuck after %s", w.path)
	}
}

// TestModel checks every interleaving of clusters that pull or reject configuration, disconnect and reconnect;
// operator actions; and leaders that crash or whose decisions are committed late.
func TestModel(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-long runs this test")
	}
	store := fleettest.Fleet(t, modelClusters)
	store.MustApply(t, place(t, []int{oldServer}, []int{1, 2}))
	strategy := firstWave("c1")
	strategy.Soak = "1m"
	m := &explorer{T: t, old: store.State().Get(fleettest.GroupPath(0)).Spec}
	m.rollout = start(t, store, strategy, place(t, []int{newServer}, []int{1, 2}))
	queue := slices.Repeat([]world{{state: store.State(), path: "the start"}}, modelClusters+1)
	for i := range modelClusters {
		queue[i].clusters[i].refuses = true
	}
	seen, phases := map[string]bool{}, map[waves.Phase]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		phases[m.progress(queue[0]).Phase] = true
		m.checkEnd(queue[0])
		for _, next := range m.successors(queue[0]) {
			if key := m.key(next); !seen[key] {
				seen[key], queue = true, append(queue, next)
			}
		}
	}
	if t.Logf("%d states", len(seen)); len(phases) != 6 {
		t.Errorf("the model reaches only %v", phases)
	}
}
