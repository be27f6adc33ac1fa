package health

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"iter"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// minFailingPercent is the share of the clusters on which a call must fail to stop a rollout. It counts the clusters whose
// calls have the change, and that report failed calls. One cluster among 20 is enough.
const minFailingPercent = 5

// persistentCalls yields the persistent failures that apps have reported, with their clusters.
func (v *Evaluator) persistentCalls(includes func(cluster intent.Path) bool) iter.Seq2[intent.Path, failedCall] {
	isFailing := func(c intent.FailedCallFacts) bool { return c.IsPersistent && c.Reason != intent.FailureAudited }
	return func(yield func(intent.Path, failedCall) bool) {
		for record := range v.state.List(intent.KindCluster, "") {
			facts := v.state.Facts(record.Path).Facts
			if facts == nil || !slices.ContainsFunc(facts.FailedCalls, isFailing) || record.IsShutOut() || !includes(record.Path) {
				continue
			}
			for _, c := range v.checksOf(record.Path, facts).calls {
				if isFailing(*c.FailedCallFacts) && c.reporter != nil && !yield(record.Path, c) {
					return
				}
			}
		}
	}
}

// hash identifies a record of a cluster. A failure that spreads from one calling cluster to several is a new failure.
func (c *failedCall) hash(cluster intent.Path, isFromMany bool) uint32 {
	return crc32.ChecksumIEEE(fmt.Append(nil, cluster, isFromMany, c.FailedCallKey))
}

// generalized returns the call without the details that may differ between clusters. A denial depends on the request.
func (c *failedCall) generalized() *failedCall {
	out := *c
	if c.Reason != intent.FailureDenied {
		out.FailedCallFacts = new(*c.FailedCallFacts)
		out.Method, out.Path, out.Address = "", "", ""
	}
	return &out
}

// A failingCall collects the records of one changed call from all clusters.
type failingCall struct {
	response.RolloutCall
	failing   map[intent.Path]bool // true unless an end of the call has just reconnected
	peers     []intent.Path        // all clusters that play the same role in the call as the failing clusters
	mayAbort  bool
	isForeign bool // another project runs one end of the call
}

// RolloutCalls returns the calls that an active rollout changes, and that have begun to fail persistently since it reached
// either end of them. See docs/tasks/rollouts.md#failed-calls.
func (v *Evaluator) RolloutCalls(rollout *intent.Object) (out []response.RolloutCall) {
	r := rollout.RolloutSpec()
	changed := sync.OnceValue(func() *changedCalls { return newChangedCalls(diff.OfRollout(v.state, rollout)) })
	isReached := func(cluster intent.Path) bool { return r.Progress.HasReached(cluster.ClusterName()) }
	grace := min(callGrace, v.now.Sub(rollout.Metadata.CreatedAt)) // only a reboot during the rollout needs time

	calls := map[uint32]*failingCall{}
	for cluster, record := range v.persistentCalls(v.isReporting) {
		id := record.generalized().hash("", false)
		if r.IsKnownProblem(record.hash(cluster, record.HasOtherTrustDomains)) || r.IsKnownProblem(id) {
			continue
		}
		c := changed().match(cluster, record)
		if c == nil || !isReached(cluster) && !slices.ContainsFunc(c.otherEnd, isReached) {
			continue
		}
		level := v.failureLevel(grace, cluster)
		if !c.IsIncoming && len(c.otherEnd) > 0 {
			level = slices.MaxFunc([]response.Level{level, v.levelOfBestServer(grace, c.otherEnd)}, compareLevels)
		}
		if level == response.LevelInfo {
			continue
		}

		if calls[id] == nil {
			calls[id] = newFailingCall(id, c, r)
		}
		calls[id].add(c, cmp.Or(c.origin, cluster), c.LastSeen.Add(-v.clockSkew(cluster)), level == response.LevelError)
	}

	for _, c := range calls {
		out = append(out, c.judge(v, isReached))
	}
	slices.SortFunc(out, func(a, b response.RolloutCall) int {
		return cmp.Or(cmp.Compare(len(b.Clusters), len(a.Clusters)), cmp.Compare(a.Message, b.Message), cmp.Compare(a.ID, b.ID))
	})
	return out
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
	out := &failingCall{RolloutCall: response.RolloutCall{ID: id, Reason: c.Reason}, peers: c.callers, failing: map[intent.Path]bool{}}
	if c.IsIncoming && c.origin == "" {
		out.peers = c.servers
	}
	out.Message, _ = c.generalized().describe()
	out.isForeign = c.client.group.Project() != c.service.Project() || !r.HasProject(c.service.Project())

	// A refusal may be meant, and a rollback would admit the caller again.
	isRefusal := slices.Contains([]intent.FailureReason{intent.FailureDenied, intent.FailurePlaintext, intent.FailureOther}, c.Reason)
	out.mayAbort = !isRefusal && !out.isForeign
	return out
}

func (f *failingCall) add(c *changedCall, cluster intent.Path, lastSeen time.Time, isSettled bool) {
	f.failing[cluster], f.Count = f.failing[cluster] || isSettled, f.Count+c.Count
	if lastSeen.After(f.LastSeen) {
		f.LastSeen = state.NormalizeTime(lastSeen)
	}
}

// judge returns the call with its effect on the rollout.
func (f *failingCall) judge(v *Evaluator, isReached func(intent.Path) bool) response.RolloutCall {
	out, failing := f.RolloutCall, slices.Sorted(maps.Keys(f.failing))
	for _, cluster := range failing {
		out.Clusters = append(out.Clusters, cluster.ClusterName())
	}
	settled := filter(failing, func(cluster intent.Path) bool { return f.failing[cluster] })

	// A change to a route breaks only the callers that it has reached, and a change to their server breaks all of them.
	reporting := filter(f.peers, v.learnsOfFailedCalls)
	isEnough := func(some, all []intent.Path) bool {
		return len(some) > 0 && 100*len(some) >= minFailingPercent*len(all)
	}
	isWidespread := func(clusters []intent.Path) bool {
		return isEnough(clusters, reporting) || isEnough(filter(clusters, isReached), filter(reporting, isReached))
	}
	switch {
	case !isWidespread(failing):
		out.Effect = response.CallIgnored
	case !isWidespread(settled):
		out.Effect = response.CallDelays
	case f.mayAbort:
		out.Effect = response.CallDegrades
	default:
		out.Effect = response.CallPauses
	}
	if f.isForeign { // the rollout's readers must not learn where another project's apps run
		out.Clusters = nil
	}
	return out
}

// learnsOfFailedCalls reports whether the hub currently learns of the calls that fail on a cluster.
func (v *Evaluator) learnsOfFailedCalls(cluster intent.Path) bool {
	return isSetUpToReport(v.state, cluster) && v.isReporting(cluster) && v.failureLevel(0, cluster) != response.LevelInfo
}
