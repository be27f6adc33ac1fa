package delivery

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// UnacknowledgedQuarantine returns the clusters that must enforce the quarantine of the cluster in record, but
// either have not acknowledged it or have proxies that are behind. The result is in path order.
func (o *Observer) UnacknowledgedQuarantine(ctx context.Context, st *state.State, record *intent.Object) []intent.Path {
	revision, clusters := scopeOfQuarantine(ctx, st, record)
	// An older configuration, or a rollout's configuration, may allow calls from the cluster even though the
	// stored intents did not.
	reachable := slices.DeleteFunc(o.Behind(ctx, st), func(cluster intent.Path) bool {
		return st.Get(cluster).ClusterSpec().Gateway(v1.EastWest) == nil
	})
	clusters = slices.DeleteFunc(state.UniteClusters(clusters, reachable), func(cluster intent.Path) bool {
		return st.Get(cluster) == nil || st.IsShutOut(cluster)
	})
	if len(clusters) == 0 {
		return nil
	}
	confirmed := o.Acknowledged(ctx, st, clusters...)
	v := o.observe(ctx, st, clusters...)
	return slices.DeleteFunc(clusters, func(cluster intent.Path) bool {
		if confirmed[cluster] < revision {
			return false
		}
		proxies := v.healthOf(cluster, new(v.xdsStatus(cluster))).Enforcement("")
		return response.IsReady(response.Condition{State: response.StateInSync}, proxies)
	})
}

// scopeOfQuarantine returns the revision at which the quarantine began, and the clusters whose configuration it
// changed. If that write is no longer in the history, it returns the cluster record's revision and all
// clusters.
func scopeOfQuarantine(ctx context.Context, st *state.State, record *intent.Object) (revision intent.Revision, clusters []intent.Path) {
	for e := range st.HistoryOf(record.Path) {
		if e.Before == nil || e.Revision <= st.HistoryHorizon() {
			break
		}
		if e.Before.IsQuarantined() {
			continue
		}
		after, _ := st.AsOf(e.Revision)
		before, _ := after.AsOf(e.Revision - 1)
		d := diff.New(before, after, before.ChangesTo(after, []intent.Path{record.Path}))
		changed, err := d.ChangedClusters(ctx)
		if err != nil {
			break
		}
		return e.Revision, slices.Clone(changed)
	}
	for o := range st.List(intent.KindCluster, "") {
		clusters = append(clusters, o.Path)
	}
	return record.Revision(), clusters
}
