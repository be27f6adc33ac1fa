package rollout

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// Decision is the next action of a rollout.
type Decision struct {
	Action waves.Action // "" to wait
	Reason string       // the reason for the action, or for waiting
}

func wait(format string, args ...any) Decision { return Decision{Reason: fmt.Sprintf(format, args...)} }

// maxRollbackWait is how long a rollback waits for a connected cluster that no other cluster depends on.
const maxRollbackWait = 30 * time.Second

// decideFromStates returns the next action for an active rollout, given the states of the clusters that have received
// its change. It does not consider the strategy's metric. It has no side effects, and uses st only for cluster labels.
func decideFromStates(st *state.State, r *intent.RolloutSpec, states map[string]ClusterState, now time.Time) Decision {
	p := &r.Progress
	switch p.Phase {
	case waves.Paused:
		return wait("waiting to be resumed or aborted")
	case waves.RollingBack:
		return decideRollback(st, r, states)
	}
	if reason := findFailure(r, states); reason != "" {
		return Decision{waves.Abort, reason}
	}
	if names := degraded(r, states); len(names) > 0 {
		return wait("waiting for %s to recover: %s", topology.DescribeClusterNames(st, names), states[names[0]].Message)
	}
	if p.Phase == waves.Progressing {
		return decideStep(st, r, states)
	}
	if isWaveAbsent(r, states) {
		return Decision{waves.Promote, fmt.Sprintf("wave %d needs no soak, because all of its clusters are absent", p.CurrentStep().Wave)}
	}
	if end := p.Since.Add(waves.Duration(r.Strategy.Soak)); now.Before(end) {
		return wait("wave %d is soaking until %s", p.CurrentStep().Wave, end.Format(time.RFC3339))
	}
	return Decision{waves.Promote, fmt.Sprintf("wave %d has finished soaking", p.CurrentStep().Wave)}
}

// isWaveAbsent reports whether all clusters of the current wave are offline without having received the change.
func isWaveAbsent(r *intent.RolloutSpec, states map[string]ClusterState) bool {
	isPresent := func(name string) bool { return !states[name].isAbsent(&r.Strategy) }
	return !slices.ContainsFunc(r.Progress.Steps, func(step waves.Step) bool {
		return step.Wave == r.Progress.CurrentStep().Wave && slices.ContainsFunc(step.Clusters, isPresent)
	})
}

// decideWithCalls records the states of the clusters, and returns the next action. Unlike [decideFromStates], it also
// considers the calls that fail.
func (w *watch) decideWithCalls(
	st *state.State,
	r *intent.RolloutSpec,
	states map[string]response.RolloutCluster,
	calls []response.RolloutCall,
	now time.Time,
) Decision {
	observed := w.observe(r.Progress.Phase, WithFailedCalls(states, calls), now)
	for _, call := range calls {
		for _, name := range call.Outages {
			cluster := observed[name]
			cluster.Outage = describeCall(call)
			observed[name] = cluster
		}
	}

	d := decideFromStates(st, r, observed, now)
	if d.Action == waves.Abort || r.Progress.Phase == waves.Paused {
		return d
	}
	for _, c := range calls {
		switch c.Effect {
		case response.CallPauses:
			return Decision{waves.Pause, fmt.Sprintf("in wave %d, %s", r.Progress.CurrentStep().Wave, describeCall(c))}
		case response.CallDelays:
			d = wait("waiting for calls to recover: %s", describeCall(c))
		}
	}
	return d
}

// Explain returns the reason why an active rollout is waiting or advancing, given the states of its clusters.
func Explain(
	st *state.State,
	r *intent.RolloutSpec,
	states map[string]response.RolloutCluster,
	calls []response.RolloutCall,
	now time.Time,
) string {
	d := new(watch).decideWithCalls(st, r, states, calls, now)
	if d.Action == waves.Promote && r.Progress.Phase == waves.Soaking && r.Strategy.Metric != nil {
		return "waiting for a metric value"
	}
	return d.Reason
}

// findFailure explains why the rollout has failed, or returns "". It checks earlier waves too, because an
// offline cluster may reject the change when it reconnects.
func findFailure(r *intent.RolloutSpec, states map[string]ClusterState) string {
	failures := 0
	for _, step := range r.Progress.Steps[:r.Progress.Reached] {
		for _, name := range step.Clusters {
			reason := states[name].failure(&r.Strategy)
			if reason == "" {
				continue
			}
			failures++
			if failures > r.Strategy.MaxFailures || step.Requires(waves.Progressing, name) {
				return fmt.Sprintf("%s in wave %d %s", intent.FormatClusters(name), step.Wave, reason)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(states)) {
		if c := states[name]; c.State == response.StateDegraded && c.failure(&r.Strategy) != "" && !r.Progress.HasReached(name) {
			failures++
			if failures > r.Strategy.MaxFailures {
				return fmt.Sprintf("%s, which exchanges calls with wave %d, %s",
					intent.FormatClusters(name), r.Progress.CurrentStep().Wave, c.failure(&r.Strategy))
			}
		}
	}
	return ""
}

// degraded returns the clusters that are degraded, and still have time to recover.
func degraded(r *intent.RolloutSpec, states map[string]ClusterState) (names []string) {
	for name, c := range states {
		if c.State == response.StateDegraded && c.failure(&r.Strategy) == "" {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// decideStep decides whether enough clusters in the current step have acknowledged the change.
func decideStep(st *state.State, r *intent.RolloutSpec, states map[string]ClusterState) Decision {
	p := &r.Progress
	s := &r.Strategy
	step := r.Progress.CurrentStep()
	if servers := unconfirmed(step.Required[waves.Progressing], states); len(servers) > 0 {
		return wait("waiting for %s, which clients on other clusters depend on", topology.DescribeClusterNames(st, servers))
	}
	// Until at least one cluster has acknowledged the change, there is no evidence that it works.
	isTested := slices.ContainsFunc(p.Steps[:p.Reached], func(reached waves.Step) bool {
		return slices.ContainsFunc(reached.Clusters, func(name string) bool { return states[name].State == response.StateInSync })
	})
	missing := unconfirmed(step.Clusters, states)
	awaited := slices.DeleteFunc(slices.Clone(missing), func(name string) bool {
		return states[name].failure(s) != "" || (isTested && states[name].isAbsent(s))
	})
	switch {
	case len(p.Steps) == 1 && !isTested && haveStayedOffline(missing, states, s):
		return Decision{waves.Complete, fmt.Sprintf(
			"the rollout ends without an acknowledgment from %s, because it holds back no other cluster",
			topology.DescribeClusterNames(st, missing))}
	case len(awaited) > 0:
		return wait("waiting for %s", topology.DescribeClusterNames(st, awaited))
	case !isTested && len(missing) == 0 && p.Events[len(p.Events)-1].Action == waves.Resume:
		return Decision{waves.Promote, fmt.Sprintf("wave %d has no clusters left", step.Wave)}
	case !isTested && len(missing) == 0:
		return Decision{waves.Pause, "the clusters that were to test the change were closed or quarantined, so the next wave would be the first to receive it"}
	case !isTested:
		return Decision{
			waves.Abort,
			"no cluster has acknowledged the change, and " + intent.FormatClusters(missing[0]) + " " + states[missing[0]].failure(s),
		}
	case len(missing) > 0:
		return Decision{
			waves.Promote,
			fmt.Sprintf("wave %d continues without %s", step.Wave, topology.DescribeClusterNames(st, missing)) +
				describeEvidence(st, step.Clusters, states),
		}
	}
	return Decision{
		waves.Promote,
		topology.DescribeClusterNames(st, step.Clusters) + " acknowledged the change" + describeEvidence(st, step.Clusters, states),
	}
}

// haveStayedOffline reports whether there are clusters in names, and the rollout has waited absentAfter for each of them. An earlier
// absence doesn't count, so that an installer has time to fetch the change, and to reject it.
func haveStayedOffline(names []string, states map[string]ClusterState, s *waves.Strategy) bool {
	for _, name := range names {
		if c := states[name]; c.State != response.StateOffline || c.For < waves.Duration(s.AbsentAfter) {
			return false
		}
	}
	return len(names) > 0
}

// describeEvidence returns a message suffix that lists the evidence for the clusters' acknowledgments, or "" if
// no cluster has acknowledged the change.
func describeEvidence(st *state.State, names []string, states map[string]ClusterState) string {
	byEvidence := map[response.Evidence][]string{}
	for _, name := range names {
		if c := states[name]; c.State == response.StateInSync {
			byEvidence[c.Evidence] = append(byEvidence[c.Evidence], name)
		}
	}
	if len(byEvidence) == 0 {
		return ""
	}

	var parts []string
	for _, evidence := range slices.Sorted(maps.Keys(byEvidence)) {
		part := string(evidence)
		if clusters := byEvidence[evidence]; len(clusters) < len(names) {
			part += " on " + topology.DescribeClusterNames(st, clusters)
		}
		parts = append(parts, part)
	}
	return " (evidence: " + strings.Join(parts, "; ") + ")"
}

// decideRollback decides whether the rollback can continue to the step before the current step.
func decideRollback(st *state.State, r *intent.RolloutSpec, states map[string]ClusterState) Decision {
	step := r.Progress.CurrentStep()
	if servers := unconfirmed(step.Required[waves.RollingBack], states); len(servers) > 0 {
		return wait("waiting for %s to roll back, which clients on other clusters depend on", topology.DescribeClusterNames(st, servers))
	}
	missing := unconfirmed(step.Clusters, states)
	awaited := slices.DeleteFunc(slices.Clone(missing), func(name string) bool {
		return states[name].For >= maxRollbackWait || states[name].isAbsent(&r.Strategy)
	})
	switch {
	case len(awaited) > 0:
		return wait("waiting for %s to roll back", topology.DescribeClusterNames(st, awaited))
	case len(missing) > 0:
		return Decision{waves.Promote, "the rollback continues without " + topology.DescribeClusterNames(st, missing)}
	}
	return Decision{waves.Promote, topology.DescribeClusterNames(st, step.Clusters) + " rolled back"}
}

// unconfirmed returns the clusters in names that are not in sync. It skips deleted and quarantined clusters,
// which have no entry in states.
func unconfirmed(names []string, states map[string]ClusterState) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		c, exists := states[name]
		return !exists || c.State == response.StateInSync
	})
}
