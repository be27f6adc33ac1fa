package delivery

import (
	"cmp"
	"context"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plugin"
)

// VisitFleet calls visit with the status of each cluster in set, and the number of its generation
// problems. The status lacks connections, problems and warnings. VisitFleet does not wait for the
// snapshot cache: clusters that it has not built are Unknown. It returns the nodes that did not answer.
func (o *Observer) VisitFleet(ctx context.Context, set *state.Set, visit func(cluster *intent.Object, status *response.ClusterStatus, problems int)) (silent []string) {
	isBuilt := o.isBuilt(set.Revision())
	v, failures := o.newView(ctx, set), o.generatorReport(ctx, set, plugin.Query{}).FailureCounts
	var status response.ClusterStatus // one allocation serves all clusters, so visit must not keep it
	for cluster := range set.List(intent.KindCluster, "") {
		problems := 0
		if summary := o.Snapshots.Summary(cluster.Path); summary != nil && isBuilt {
			problems = summary.Problems + failures[cluster.Path]
			status = v.evidence(summary).status(problems)
		} else {
			status = response.ClusterStatus{Cluster: cluster.Path.ClusterName(), State: response.StateUnknown, Message: notBuiltMessage, XDSStatus: v.xdsStatus(cluster.Path)}
			if relay := newRelayReport(set, cluster.Path); relay != nil {
				status.Relay = &relay.RelayStatus
			}
		}
		visit(cluster, &status, problems)
	}
	return v.silent
}

// Fleet returns the totals of the fleet, and the worst clusters up to a limit. A node that has just
// started first has to build each cluster, and Fleet waits for that, at most for BuildTimeout.
func (o *Observer) Fleet(ctx context.Context, set *state.Set, limit int) response.FleetStatus {
	o.waitForCache(ctx, func() bool { return o.isBuilt(set.Revision()) && o.Snapshots.IsComplete() })
	out := response.FleetStatus{Revision: set.Revision(), BuiltRevision: o.Snapshots.Revision(), NeedsAttention: []response.ListedCluster{}}
	byState := map[response.State][]response.ListedCluster{}
	out.SilentMembers = o.VisitFleet(ctx, set, func(_ *intent.Object, c *response.ClusterStatus, problems int) {
		addToTotals(&out.Clusters, c, problems)
		if oldest := c.Lag.OldestRevision; c.Lag.Types > 0 {
			out.OldestUnacknowledgedRevision = min(cmp.Or(out.OldestUnacknowledgedRevision, oldest), oldest)
		}
		if c.State != response.StateInSync && len(byState[c.State]) < limit {
			byState[c.State] = append(byState[c.State], response.ListedCluster{Cluster: c.Cluster, State: c.State, Message: c.Message, Lag: c.Lag})
		}
	})
	for _, state := range response.ClusterStates {
		out.NeedsAttention = append(out.NeedsAttention, byState[state]...)
	}
	out.NeedsAttention = out.NeedsAttention[:min(len(out.NeedsAttention), limit)]
	return out
}

func addToTotals(t *response.FleetTotals, c *response.ClusterStatus, problems int) {
	t.Total++
	switch c.Connectivity {
	case response.Connected:
		t.Connected++
	case response.Disconnected:
		t.Disconnected++
	default:
		t.NeverSeen++
	}
	if c.State != response.StateInSync {
		t.NeedsAttention++
	}
	if c.State == response.StateUnknown {
		t.Unknown++
	}
	if problems > 0 {
		t.WithProblems++
	}
	if c.Lag.Types > 0 {
		t.Behind++
	}
}
