package health

import (
	"cmp"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// minFailingPercent is the share of the clusters on which a call must fail to stop a rollout. It counts the clusters whose
// calls have the change, and that report failed calls. One cluster among 20 is enough.
const minFailingPercent = 5

const (
	// outageGrace is how long after a reconnection an outage may still be due to the reboot.
	outageGrace = intent.OutageMinutes * time.Minute
	// recoveryTime is how long after a repair has arrived an agent may still report an outage.
	recoveryTime = 5 * time.Minute
)

// reportedCalls yields the selected failures that apps and ingress gateways have reported, with their clusters.
func (v *Evaluator) reportedCalls(
	includes func(cluster intent.Path) bool, selects func(intent.FailedCallFacts) bool,
) iter.Seq2[intent.Path, failedCall] {
	isSelected := func(c intent.FailedCallFacts) bool { return c.Reason != intent.FailureAudited && selects(c) }
	return func(yield func(intent.Path, failedCall) bool) {
		for record := range v.state.List(intent.KindCluster, "") {
			facts := v.state.Facts(record.Path).Facts
			if facts == nil || !slices.ContainsFunc(facts.FailedCalls, isSelected) {
				continue
			}
			if record.IsShutOut() || !includes(record.Path) {
				continue
			}
			for _, c := range v.checksOf(record.Path, facts).calls {
				hasKnownReporter := c.reporter != nil || c.isAtIngress
				if hasKnownReporter && isSelected(*c.FailedCallFacts) && !yield(record.Path, c) {
					return
				}
			}
		}
	}
}

// A failingCall collects the records of one changed call from all clusters.
type failingCall struct {
	response.RolloutCall
	failures  []clusterFailure
	peers     []intent.Path // all clusters that play the same role in the call as the failing clusters
	mayAbort  bool
	isForeign bool // another project runs one end of the call
}

// A clusterFailure is one record of a [failingCall].
type clusterFailure struct {
	reporter intent.Path
	cluster  intent.Path // the calling cluster if it is known, and otherwise the reporter
	trend    trend
	rate     intent.FailureRate
	lastSeen time.Time // by the hub's clock

	isSettled bool // no end of the call has just reconnected
	isOutage  bool // the agent reports an outage that no reboot explains
}

// RolloutCalls returns the calls that an active rollout changes, and that fail more than usual since it reached either end
// of them, the gravest first. With listsAll, it adds the changed calls that have failed without an effect on the rollout.
// See docs/reference/rollouts.md#failed-calls.
func (v *Evaluator) RolloutCalls(rollout *intent.Object, listsAll bool) (out []response.RolloutCall) {
	r := rollout.RolloutSpec()
	changed := sync.OnceValue(func() *changedCalls { return newChangedCalls(diff.OfRollout(v.state, rollout)) })
	isReached := func(cluster intent.Path) bool { return r.Progress.HasReached(cluster.ClusterName()) }
	selects := func(c intent.FailedCallFacts) bool { return listsAll || mayBeRaised(c) }
	age := v.now.Sub(rollout.Metadata.CreatedAt) // only a reboot during the rollout needs time

	calls := map[uint32]*failingCall{}
	for cluster, record := range v.reportedCalls(v.isReporting, selects) {
		id := record.hash(isAccepted, "")
		lastSeen := state.NormalizeTime(record.LastSeen.Add(-v.clockSkew(cluster)))
		isRecent := v.now.Sub(lastSeen) < intent.RecentFailedCallAge
		trend := trendUsual
		if isRecent || record.IsPersistent { // otherwise, its rate comes from the call's other paths
			trend = record.trend(r, cluster)
		}
		isListed := listsAll && (isRecent || r.IsKnownProblem(id))
		if trend == trendUsual && !isListed {
			continue
		}
		c := changed().match(cluster, record)
		if c == nil || (!isReached(cluster) && !slices.ContainsFunc(c.otherEnd, isReached)) {
			continue
		}
		level := v.levelOfEnds(min(callGrace, age), cluster, c)
		if level == response.LevelInfo {
			continue
		}

		if calls[id] == nil {
			calls[id] = newFailingCall(id, c, r)
		}
		calls[id].failures = append(calls[id].failures, clusterFailure{
			reporter: cluster, cluster: cmp.Or(c.origin, cluster), trend: trend, rate: c.Rate, lastSeen: lastSeen,
			isSettled: level == response.LevelError,
			isOutage:  c.Rate.IsOutage && v.levelOfEnds(min(outageGrace, age), cluster, c) == response.LevelError,
		})
	}

	for _, c := range calls {
		c.Effect, c.Outages = c.judge(v, r, isReached)
		out = append(out, c.summarize())
	}
	slices.SortFunc(out, compareRolloutCalls)
	return out
}

func compareRolloutCalls(a, b response.RolloutCall) int {
	effects := []response.FailureEffect{
		response.CallDegrades, response.CallPauses, response.CallDelays, response.CallIgnored, response.CallAccepted, response.CallUsual,
	}
	return cmp.Or(
		cmp.Compare(slices.Index(effects, a.Effect), slices.Index(effects, b.Effect)),
		cmp.Compare(len(b.Clusters), len(a.Clusters)),
		cmp.Compare(a.Message, b.Message),
		cmp.Compare(a.ID, b.ID),
	)
}

// levelOfEnds returns the [Evaluator.failureLevel] of a call that cluster has reported.
func (v *Evaluator) levelOfEnds(grace time.Duration, cluster intent.Path, c *changedCall) response.Level {
	level := v.failureLevel(grace, cluster)
	if c.IsIncoming || len(c.otherEnd) == 0 {
		return level
	}
	return slices.MaxFunc([]response.Level{level, v.levelOfBestServer(grace, c.otherEnd)}, compareLevels)
}

// levelOfBestServer returns the [Evaluator.failureLevel] of the server that has been connected for the longest time.
func (v *Evaluator) levelOfBestServer(grace time.Duration, servers []intent.Path) response.Level {
	var levels []response.Level
	for _, server := range servers[:min(len(servers), maxPeers)] {
		levels = append(levels, v.failureLevel(grace, server))
	}
	return slices.MinFunc(levels, compareLevels)
}

func newFailingCall(id uint32, c *changedCall, r *intent.RolloutSpec) *failingCall {
	out := &failingCall{RolloutCall: response.RolloutCall{ID: id, Reason: c.Reason}, peers: c.callers}
	if c.IsIncoming && c.origin == "" {
		out.peers = c.servers
	}

	summed := c.failedCall
	summed.FailedCallFacts = new(*c.FailedCallFacts)
	summed.FailedCallKey = c.Call()
	out.Message, _ = summed.describe()

	hasForeignCaller := !c.isAtIngress && c.client.group.Project() != c.service.Project()
	out.isForeign = hasForeignCaller || !r.HasProject(c.service.Project())

	// A refusal may be meant, and a rollback would admit the caller again.
	refusals := []intent.FailureReason{
		intent.FailureDenied, intent.FailureInvalidToken, intent.FailurePlaintext, intent.FailureInjected, intent.FailureOther,
	}
	isRefusal := slices.Contains(refusals, c.Reason)
	out.mayAbort = !isRefusal && !out.isForeign && !c.isAtIngress
	return out
}

// clusters returns the clusters of the selected failures, in path order.
func (f *failingCall) clusters(selects func(clusterFailure) bool) (out []intent.Path) {
	for _, failure := range f.failures {
		if selects(failure) {
			out = append(out, failure.cluster)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// judge returns the call's effect on the rollout, and its [response.RolloutCall.Outages].
func (f *failingCall) judge(v *Evaluator, r *intent.RolloutSpec, isReached func(intent.Path) bool) (response.FailureEffect, []string) {
	isUnusual := func(c clusterFailure) bool { return c.trend != trendUsual }
	switch {
	case r.IsKnownProblem(f.ID) && r.Progress.Phase == waves.Paused:
		return response.CallPauses, nil
	case r.IsKnownProblem(f.ID):
		return response.CallAccepted, nil
	case !slices.ContainsFunc(f.failures, isUnusual):
		return response.CallUsual, nil
	}

	// A change to a route breaks only the callers that it has reached, and a change to their server breaks all of them.
	reporting := filter(f.peers, v.learnsOfFailedCalls)
	isEnough := func(some, all []intent.Path) bool {
		return len(some) > 0 && 100*len(some) >= minFailingPercent*len(all)
	}
	isWidespread := func(selects func(clusterFailure) bool) bool {
		clusters := f.clusters(selects)
		return isEnough(clusters, reporting) || isEnough(filter(clusters, isReached), filter(reporting, isReached))
	}
	isNew := func(c clusterFailure) bool { return c.trend == trendRaised }
	isNewAndSettled := func(c clusterFailure) bool { return isNew(c) && c.isSettled }
	isNewOutage := func(c clusterFailure) bool { return isNew(c) && c.isOutage }
	isAnyOutage := func(c clusterFailure) bool { return isUnusual(c) && c.isOutage }

	hasArrived := r.Progress.Phase == waves.Soaking
	shouldHaveRecovered := hasArrived && v.now.Sub(r.Progress.Since) >= recoveryTime
	switch {
	case f.mayAbort && isWidespread(isNewOutage):
		return response.CallDegrades, intent.ClusterNames(f.clusters(isNewOutage))
	case f.mayAbort && isWidespread(isNewAndSettled):
		return response.CallDegrades, nil
	case isWidespread(isNewAndSettled), shouldHaveRecovered && isWidespread(isAnyOutage):
		return response.CallPauses, nil
	case isWidespread(isNew), hasArrived && isWidespread(isUnusual):
		return response.CallDelays, nil
	}
	return response.CallIgnored, nil
}

// summarize returns the call with the clusters and the rates of its gravest trend.
func (f *failingCall) summarize() response.RolloutCall {
	out := f.RolloutCall
	gravest := slices.MaxFunc(f.failures, func(a, b clusterFailure) int { return cmp.Compare(a.trend, b.trend) }).trend
	isGravest := func(c clusterFailure) bool { return c.trend == gravest }
	if !f.isForeign { // the rollout's readers must not learn where another project's apps run
		out.Clusters = intent.ClusterNames(f.clusters(isGravest))
	}

	rates := map[intent.Path]intent.FailureRate{} // by reporter, because its records of all paths have the same rate
	for _, failure := range filter(f.failures, isGravest) {
		rates[failure.reporter] = failure.rate
		if failure.lastSeen.After(out.LastSeen) {
			out.LastSeen = failure.lastSeen
		}
	}
	usual := 0
	out.UsualRate = &usual
	for _, rate := range rates {
		usual += rate.Usual
		out.RecentRate += rate.Recent
		if !rate.HasHistory {
			out.UsualRate = nil
		}
	}
	return out
}

// learnsOfFailedCalls reports whether the hub currently learns of the calls that fail on a cluster.
func (v *Evaluator) learnsOfFailedCalls(cluster intent.Path) bool {
	if !ReportingOf(v.state, cluster).IsSetUp() || !v.isReporting(cluster) {
		return false
	}
	return v.failureLevel(0, cluster) != response.LevelInfo
}
