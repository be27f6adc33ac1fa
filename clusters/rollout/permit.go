package rollout

import (
	"context"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
)

// permitInterval is the time between two looks for relays that hold back a rollback.
const permitInterval = 5 * time.Second

// permitDeletions lets relays carry out rollbacks. A relay holds back an update that deletes most of
// its objects, and the rollback of a large addition is such an update. The relay may return days
// after the rollout has ended.
func (c *Controller) permitDeletions(ctx context.Context, set *state.Set) {
	if set.Len(intent.KindRollout) == 0 || time.Since(c.permittedAt) < permitInterval {
		return
	}
	c.permittedAt = time.Now()
	var ops []intent.Op
	for o := range set.List(intent.KindCluster, "") {
		cluster := o.Path
		if len(ops) < intent.MaxOps && c.holdsBackRollback(set, cluster) {
			relay := set.Relay(cluster)
			relay.DeletionsPermittedUntil = intent.ThisRevision
			ops = append(ops, set.PutRelay(cluster, relay))
		}
	}
	if len(ops) == 0 {
		return
	}
	if _, err := c.config.Store.Propose(ctx, state.Command{Kind: state.Transact, At: time.Now(), By: Author, Ops: ops}); err != nil {
		c.config.Logger.Warn("relays could not be permitted to roll back, the leader will try again", "error", err.Error())
	}
}

// holdsBackRollback reports whether a cluster's relay keeps the change of a rollout that was rolled
// back, and would lose next to none of the objects that it had before that rollout.
func (c *Controller) holdsBackRollback(set *state.Set, cluster intent.Path) bool {
	report := set.RelayReport(cluster)
	if report.Relay == nil || !strings.Contains(report.Relay.HeldBack, "permit-deletes") {
		return false
	}
	if record := set.Get(intent.RelayPath(cluster)); record != nil && set.Relay(cluster).DeletionsPermittedUntil == record.Revision() && report.At.Before(record.Metadata.UpdatedAt) {
		return false // it has not answered the last permit
	}
	since, _ := set.ExactSince(cluster)
	for _, o := range set.Rollouts() {
		for _, step := range o.Spec.(*intent.RolloutSpec).Progress.Steps {
			start := intent.Revision(step.StartRevision)
			if start <= since || report.Revision < start || uint64(report.Revision) >= step.RollbackRevision || !step.Has(cluster.ClusterName()) {
				continue
			}
			earlier, _ := set.AsOf(start - 1)
			before := c.config.Delivery.Snapshots.Build(earlier, cluster)
			return before != nil && checkpoint.CheckDeletions(before, c.config.Delivery.Snapshots.Build(set, cluster), 0) == nil
		}
	}
	return false
}
