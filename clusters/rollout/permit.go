package rollout

import (
	"context"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
)

// permitInterval is the time between two looks for agents that hold back a rollback.
const permitInterval = 5 * time.Second

// permitDeletions lets agents carry out rollbacks. An agent holds back an update that deletes most of
// its objects, and the rollback of a large addition is such an update. The agent may return days
// after the rollout has ended.
func (c *Controller) permitDeletions(ctx context.Context, set *state.Set) {
	if set.Len(intent.KindRollout) == 0 || time.Since(c.permittedAt) < permitInterval {
		return
	}
	c.permittedAt = time.Now()
	var ops []intent.Op
	snapshots := &snapshotsAsOf{cache: c.config.Delivery.Snapshots, set: set, builders: map[intent.Revision]func(intent.Path) *snapshot.Snapshot{}}
	for o := range set.List(intent.KindCluster, "") {
		cluster := o.Path
		if len(ops) < intent.MaxOps && holdsBackRollback(set, cluster, snapshots) {
			agent := set.Agent(cluster)
			agent.DeletionsPermittedUntil = intent.ThisRevision
			ops = append(ops, set.PutAgent(cluster, agent))
		}
	}
	if len(ops) == 0 {
		return
	}
	if _, err := c.config.Store.Propose(ctx, state.Command{Kind: state.Transact, At: time.Now(), By: Author, Ops: ops}); err != nil {
		c.config.Logger.Warn("agents could not be permitted to roll back, the leader will try again", "error", err.Error())
	}
}

// snapshotsAsOf builds the snapshots of clusters at revisions of a Set. Equal clusters share the work.
type snapshotsAsOf struct {
	cache    *snapshot.Cache
	set      *state.Set
	builders map[intent.Revision]func(intent.Path) *snapshot.Snapshot
}

func (s *snapshotsAsOf) build(revision intent.Revision, cluster intent.Path) *snapshot.Snapshot {
	if s.builders[revision] == nil {
		earlier, _ := s.set.AsOf(revision)
		s.builders[revision] = s.cache.Builder(earlier, "")
	}
	return s.builders[revision](cluster)
}

// holdsBackRollback reports whether a cluster's agent keeps the change of a rollout that was rolled
// back, and would lose next to none of the objects that it had before that rollout.
func holdsBackRollback(set *state.Set, cluster intent.Path, snapshots *snapshotsAsOf) bool {
	report := set.AgentReport(cluster)
	if report.Agent == nil || !strings.Contains(report.Agent.HeldBack, "permit-deletes") {
		return false
	}
	if record := set.Get(intent.AgentPath(cluster)); record != nil && set.Agent(cluster).DeletionsPermittedUntil == record.Revision() && report.At.Before(record.Metadata.UpdatedAt) {
		return false // it has not answered the last permit
	}
	since, _ := set.ExactSince(cluster)
	for _, o := range set.Rollouts() {
		for _, step := range o.Spec.(*intent.RolloutSpec).Progress.Steps {
			start := intent.Revision(step.StartRevision)
			if start <= since || report.Revision < start || uint64(report.Revision) >= step.RollbackRevision || !step.Has(cluster.ClusterName()) {
				continue
			}
			before := snapshots.build(start-1, cluster)
			return before != nil && checkpoint.CheckDeletions(before, snapshots.build(set.Revision(), cluster), 0) == nil
		}
	}
	return false
}
