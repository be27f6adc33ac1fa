package delivery

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Rollout returns the state of each cluster that has received the rollout's change, even if it has since been
// rolled back. The keys have the form provider/cluster. Rollout does not wait for the snapshot cache, so
// clusters whose snapshots are not built yet are Pending.
func (o *Observer) Rollout(ctx context.Context, st *state.State, rollout *intent.Object) map[string]response.RolloutCluster {
	spec := rollout.RolloutSpec()
	isBuilt := o.isBuilt(rollout.Revision())
	watched := watchedClusters(st, spec)
	changed := sync.OnceValue(func() map[intent.Path]map[response.ObjectRef]bool { return o.changedObjects.of(st, rollout) })
	v := o.observe(ctx, st, watched...)
	out := make(map[string]response.RolloutCluster, len(watched))
	snapshots := map[snapshot.ViewID]*snapshot.Snapshot{}
	for _, cluster := range watched {
		summary := o.Snapshots.Summary(cluster)
		if summary == nil || !isBuilt {
			out[cluster.ClusterName()] = response.RolloutCluster{
				Sync:   response.Sync(response.ReasonBuilding, notBuiltMessage),
				Health: response.Condition{State: response.StateUnknown},

				Reporting: health.ReportingOf(st, cluster),
			}
			continue
		}
		e := v.evidence(summary)
		c := response.RolloutCluster{Sync: e.rolloutSync(&attribution{
			state: st, rollout: rollout, known: spec.KnownFailures[cluster.ClusterName()],
			changed: func() map[response.ObjectRef]bool { return changed()[cluster] },
			snapshot: func() *snapshot.Snapshot {
				if snapshots[summary.View()] == nil {
					snapshots[summary.View()] = o.Snapshot(st, cluster)
				}
				return snapshots[summary.View()]
			},
		})}
		report := v.healthOf(cluster, &e.xds)
		c.Health = report.RolloutCondition(spec)
		c.Reporting = report.Reporting(st)
		if c.Sync.State == response.StateInSync {
			c.Evidence = e.strongest(report)
		}
		if since := v.absentSince(cluster, e); !since.IsZero() && c.Sync.State != response.StateInSync {
			c.IsAbsent = v.now.Sub(since) >= waves.Duration(spec.Strategy.AbsentAfter)
		}
		out[cluster.ClusterName()] = c
	}
	return out
}

// Lagging returns, in path order, the clusters that have not acknowledged the change of a rollout that has succeeded, or the reversal
// of one that was rolled back. A cluster's other failures, and changes that followed the rollout, don't count.
func (o *Observer) Lagging(ctx context.Context, st *state.State, rollout *intent.Object) (lagging []intent.Path) {
	spec := rollout.RolloutSpec()
	for cluster, c := range o.Confirmations(ctx, st, watchedClusters(st, spec)...) {
		step := stepOf(spec, cluster)
		hasNothing := c.Revision == 0 && c.Received == 0
		if step.RollbackRevision > 0 && hasNothing {
			continue
		}
		if c.Revision < intent.Revision(cmp.Or(step.RollbackRevision, step.StartRevision)) {
			lagging = append(lagging, cluster)
		}
	}
	slices.Sort(lagging)
	return lagging
}

// stepOf returns the step of a cluster that the rollout includes.
func stepOf(r *intent.RolloutSpec, cluster intent.Path) waves.Step {
	return r.Progress.Steps[slices.IndexFunc(r.Progress.Steps, func(s waves.Step) bool { return s.Has(cluster.ClusterName()) })]
}

// absentSince returns a time by which a cluster had gone offline, or when it was registered if it has never reported. The
// result is zero if the cluster is online, or if the hub can't tell.
func (v *observation) absentSince(cluster intent.Path, e *evidence) time.Time {
	switch {
	case len(v.silent) > 0:
		return time.Time{}
	case e.xds.Connectivity == response.NeverSeen && e.installer == nil:
		return v.state.Get(cluster).Metadata.CreatedAt
	}

	since := v.disconnectedAt(cluster, &e.xds)
	switch {
	case since.IsZero(), !e.xds.IsSinceEstimated:
		return since
	case e.agent != nil: // a connected agent would have reported again
		return since.Add(clusters.MaxReportAge)
	}
	return time.Time{} // an istiod sends nothing while its configuration is unchanged
}

// RolloutCalls returns the calls that an active rollout seems to have broken, or nil during a rollback. See
// [health.Evaluator.RolloutCalls].
func (o *Observer) RolloutCalls(ctx context.Context, st *state.State, rollout *intent.Object, listsAll bool) []response.RolloutCall {
	if rollout.RolloutSpec().Progress.Phase == waves.RollingBack {
		return nil
	}
	return o.Evaluator(ctx, st).RolloutCalls(rollout, listsAll)
}

// Evaluator returns an evaluator for questions about the health of the whole fleet.
func (o *Observer) Evaluator(ctx context.Context, st *state.State) *health.Evaluator {
	fleet := sync.OnceValue(func() *observation { return o.observe(ctx, st) }) // the other nodes are queried only if a call fails
	evaluator := health.NewEvaluator(st, o.Now(), &o.findings)
	evaluator.ConnectedSince = func(cluster intent.Path) (time.Time, bool) { return fleet().connectedSince(cluster) }
	return evaluator
}

// strongest returns the strongest kind of evidence that is available for the cluster.
func (e *evidence) strongest(report *health.Report) response.Evidence {
	switch {
	case report.SeesProxies():
		return response.EvidenceProxies
	case e.isViaAgent() && e.agent != nil && len(e.agent.Istiods) > 0:
		return response.EvidenceIstiod
	}
	return response.EvidenceAcknowledgment
}

// watchedClusters returns the existing clusters that have received the rollout's change, even if it has since
// been rolled back. It omits quarantined and retired clusters.
func watchedClusters(st *state.State, r *intent.RolloutSpec) (out []intent.Path) {
	for _, step := range r.Progress.Steps {
		for _, name := range step.Clusters {
			if cluster := intent.ParseClusterName(name); step.StartRevision > 0 && st.Get(cluster) != nil && !st.IsShutOut(cluster) {
				out = append(out, cluster)
			}
		}
	}
	return out
}

// rolloutSync returns the sync condition of a cluster that has received the change of a rollout.
func (e *evidence) rolloutSync(a *attribution) response.Condition {
	step := stepOf(a.spec(), e.summary.Cluster)
	isRollback := step.RollbackRevision > 0
	s := requirement{
		since: intent.Revision(cmp.Or(step.RollbackRevision, step.StartRevision)), failures: a, explainsDelay: true,
		isUnchanged: func(t *resource.Type, _ intent.Revision) bool { return !a.changesKind(t.Kind) },
		// A missing istiod may be the reason for the rollback, and the agent no longer serves the change to any istiod.
		ignoresIstiod: isRollback,
	}
	hasXDS := e.expectsXDS()
	isConnected := e.xds.Connectivity == response.Connected
	awaitsAgent := e.isViaAgent() && !isRollback
	if hasXDS && (e.xds.Connectivity != response.NeverSeen || awaitsAgent) {
		s.overXDS = resource.XDSTypes
	}
	acknowledged, _ := e.latestRevisions()
	isXDSEnough := e.summary.Delivery != v1.DeliverBundle && !e.summary.HasAmbientPods()
	hasAnswered := isConnected || s.isRecent(acknowledged)
	if e.installer != nil {
		s.inBundle = resource.Types[:]
	} else if !isRollback && (!isXDSEnough || !hasAnswered) {
		return e.withConnectivity(response.Sync(response.ReasonDisconnected, "the cluster's istiod or installer has not reported"))
	}

	c := e.sync(s).worst()
	if isSettled := c.State == response.StateInSync || c.State == response.StateFailed; !isSettled && !isConnected {
		c = response.Sync(response.ReasonDisconnected, c.Message)
	}
	return e.withConnectivity(c)
}
