package rollout

import (
	"slices"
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
}

// failure returns why a cluster that gets the change has failed, or "".
func (c ClusterState) failure(s *waves.Strategy) string {
	switch isLate := c.For >= waves.Duration(s.Timeout); {
	case c.State == response.StateRejected:
		return "rejects the change: " + c.Message
	case c.State == response.StateDegraded && isLate:
		return "has been degraded for " + s.Timeout + " since the change: " + c.Message
	case (c.State == response.StatePending || c.State == response.StateUnverified) && isLate:
		return "has not confirmed the change within " + s.Timeout + ": " + c.Message
	case c.isAbsent(s) && isLate && s.Absent.Policy == waves.Late:
		return "has been disconnected for " + s.Timeout
	}
	return ""
}

func (c ClusterState) isAbsent(s *waves.Strategy) bool {
	return c.State == response.StateDisconnected && c.For >= waves.Duration(s.Absent.After)
}

// decisiveCondition returns the health of a cluster if it holds up the rollout, and otherwise its sync
// condition. A rollback ignores health, because it may not repair the problem that caused it.
func decisiveCondition(phase waves.Phase, c response.RolloutCluster) response.Condition {
	switch {
	case c.Sync.State != response.StateInSync, phase == waves.RollingBack, response.IsReady(c.Sync, c.Health):
		return c.Sync
	case c.Health.State == response.StateProgressing:
		c.Health.State = response.StatePending
	case health.HasRejection(c.Health): // unlike other problems, this can't be the effect of a restart
		c.Health.State = response.StateRejected
	}
	return c.Health
}

// watch holds this leader's observations of an active rollout.
type watch struct {
	verified *state.State                                // at which its steps were safe
	lasted   map[string]map[response.State]time.Duration // by cluster
	grants   grantWatch
	seenAt   time.Time
	phase    waves.Phase

	acknowledgedAt time.Time // since when the current step only waits for proxies

	queriedAt time.Time
	failingAt time.Time // since when only the metric is missing
}

// observe returns the states with how long each has lasted since the cluster last confirmed, so that a
// cluster whose connection flaps is late some time, too. A rollback starts the clocks again.
func (w *watch) observe(phase waves.Phase, states map[string]response.RolloutCluster, now time.Time) map[string]ClusterState {
	if w.lasted == nil || phase == waves.RollingBack && w.phase != phase {
		w.lasted = map[string]map[response.State]time.Duration{}
	}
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
		out[name] = ClusterState{c.State, c.Message, w.lasted[name][c.State], conditions.Evidence}
	}
	if w.seenAt, w.phase = now, phase; phase != waves.Soaking {
		w.failingAt = time.Time{}
	}
	return out
}

// awaitProxies delays the decision to take the next step, if clusters depend on each other. A cluster
// confirms a change before its proxies have it, so the proxies of the next step could get it first.
func (w *watch) awaitProxies(p *waves.Progress, d Decision, now time.Time) Decision {
	hasNextStep := p.Phase == waves.Progressing && p.Reached < len(p.Steps) || p.Phase == waves.RollingBack && p.Reached > 1
	if d.Action == waves.Promote && hasNextStep && slices.ContainsFunc(p.Steps, func(s waves.Step) bool { return len(s.Required) > 0 }) {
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
