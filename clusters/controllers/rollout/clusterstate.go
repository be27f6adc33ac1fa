package rollout

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/state"
)

// ClusterState is the state of one cluster in a rollout.
type ClusterState struct {
	State    response.State
	Message  string
	For      time.Duration // how long the controller has seen the state
	Evidence response.Evidence
	IsAbsent bool   // the cluster had been offline before the controller began to wait for it
	Outage   string // describes a changed call that has failed for too long to wait any further
}

// failure explains why a cluster that is receiving the change has failed, or returns "".
func (c ClusterState) failure(s *waves.Strategy) string {
	switch isLate := c.For >= waves.Duration(s.Timeout); {
	case c.State == response.StateFailed:
		return "rejected the change: " + c.Message
	case c.State == response.StateDegraded && c.Outage != "":
		return "has had an outage since the change: " + c.Outage
	case c.State == response.StateDegraded && isLate:
		return "has been degraded for " + s.Timeout + " since the change: " + c.Message
	case (c.State == response.StatePending || c.State == response.StateUnverified) && isLate:
		return "has not acknowledged the change within " + s.Timeout + ": " + c.Message
	}
	return ""
}

func (c ClusterState) isAbsent(s *waves.Strategy) bool {
	return c.State == response.StateOffline && (c.IsAbsent || c.For >= waves.Duration(s.AbsentAfter))
}

// WithFailedCalls returns a copy of states in which the clusters of the calls that count as failures are Degraded. A
// cluster that the rollout has not reached is added without a sync condition.
func WithFailedCalls(states map[string]response.RolloutCluster, calls []response.RolloutCall) map[string]response.RolloutCluster {
	states = maps.Clone(states)
	for _, call := range calls {
		for _, name := range call.Clusters {
			if c := states[name]; call.Effect == response.CallDegrades && c.Health.State != response.StateDegraded {
				c.Health = response.Condition{State: response.StateDegraded, Reason: "FailedCalls", Message: describeCall(call)}
				states[name] = c
			}
		}
	}
	return states
}

func describeCall(c response.RolloutCall) string {
	usual := ""
	if c.UsualRate != nil {
		usual = fmt.Sprint(", usually ", *c.UsualRate)
	}
	return fmt.Sprintf("%s (%d records an hour%s)", strings.TrimSuffix(c.Message, "."), c.RecentRate, usual)
}

// decisiveCondition returns the cluster's health condition if that blocks the rollout, and its sync condition
// otherwise. A rollback ignores health, because rolling back may not fix the problem that triggered it.
func decisiveCondition(phase waves.Phase, c response.RolloutCluster) response.Condition {
	switch {
	case c.Sync.State == "": // a caller that the rollout has not reached
	case c.Sync.State != response.StateInSync, phase == waves.RollingBack, response.IsReady(c.Sync, c.Health):
		return c.Sync
	case c.Health.State == response.StateProgressing:
		c.Health.State = response.StatePending
	case health.HasRejection(c.Health): // unlike other problems, a rejection can't be caused by a restart
		c.Health.State = response.StateFailed
	}
	return c.Health
}

// watch holds this leader's observations of an active rollout.
type watch struct {
	verified *state.State                                // the State at which the rollout's steps were last verified
	lasted   map[string]map[response.State]time.Duration // the time spent in each state, by cluster
	offline  map[string]time.Time                        // since when each cluster has been disconnected without interruption
	seenAt   time.Time
	phase    waves.Phase
	calls    []response.RolloutCall // from the last check

	isNewLeader bool // the clusters may not have had time to reconnect after the hub was down

	acknowledgedAt time.Time // when the current step began to wait only for proxies

	queriedAt time.Time
	failingAt time.Time // when the wave began to wait only for the metric
}

// rebootTime is the shortest disconnection that counts as a reboot, and not just as a new connection.
const rebootTime = 10 * time.Second

// observe returns each cluster's state, with the total time spent in that state since the cluster was last in
// sync. Accumulating the time ensures that a cluster with a flapping connection eventually times out too. After a
// reboot, a cluster has the whole timeout again, but its time of absence still adds up, so that a cluster that
// keeps rebooting becomes absent instead of failing. A rollback restarts the timers.
func (w *watch) observe(phase waves.Phase, states map[string]response.RolloutCluster, now time.Time) map[string]ClusterState {
	if w.lasted == nil || (phase == waves.RollingBack && w.phase != phase) {
		w.lasted = map[string]map[response.State]time.Duration{}
		w.offline = map[string]time.Time{}
	}
	maps.DeleteFunc(w.lasted, func(name string, _ map[response.State]time.Duration) bool {
		return states[name] == response.RolloutCluster{}
	})
	out := make(map[string]ClusterState, len(states))
	for name, conditions := range states {
		c := decisiveCondition(phase, conditions)
		switch lasted := w.lasted[name]; {
		case c.State == response.StateInSync:
			delete(w.lasted, name)
		case lasted == nil:
			w.lasted[name] = map[response.State]time.Duration{}
		default:
			lasted[c.State] += now.Sub(w.seenAt)
		}
		switch since, wasOffline := w.offline[name]; {
		case c.State != response.StateOffline:
			delete(w.offline, name)
		case !wasOffline:
			w.offline[name] = now
		case now.Sub(since) >= rebootTime && phase != waves.RollingBack:
			maps.DeleteFunc(w.lasted[name], func(s response.State, _ time.Duration) bool { return s != c.State })
		}
		out[name] = ClusterState{
			State: c.State, Message: c.Message, For: w.lasted[name][c.State],
			Evidence: conditions.Evidence, IsAbsent: conditions.IsAbsent && !w.isNewLeader,
		}
	}
	w.seenAt = now
	w.phase = phase
	if phase != waves.Soaking {
		w.failingAt = time.Time{}
	}
	return out
}

// awaitProxies delays the decision to advance to the next step if clusters depend on each other. A cluster
// acknowledges a change before its proxies have it, so without the delay the next step's proxies could receive
// the change first.
func (w *watch) awaitProxies(p *waves.Progress, d Decision, now time.Time) Decision {
	canAdvance := p.Phase == waves.Progressing && p.Reached < len(p.Steps)
	canRollBack := p.Phase == waves.RollingBack && p.Reached > 1
	hasNextStep := canAdvance || canRollBack

	hasSplitWave := len(p.Steps) > p.Steps[len(p.Steps)-1].Wave
	isOrdered := hasSplitWave || slices.ContainsFunc(p.Steps, func(s waves.Step) bool { return len(s.Required) > 0 })

	if d.Action == waves.Promote && hasNextStep && isOrdered {
		if w.acknowledgedAt.IsZero() {
			w.acknowledgedAt = now
		}
		if now.Sub(w.acknowledgedAt) < proxyDelay {
			return Decision{}
		}
	}
	w.acknowledgedAt = time.Time{}
	return d
}
