package intentapi

import (
	"context"
	"time"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/plugin"
)

// fleetView is what a node knows of all clusters at one revision. The status of the fleet, its
// event stream and its metrics all read one, so that they agree.
type fleetView struct {
	set               *intent.Set
	now               time.Time
	snapshots         *snapshot.Cache
	isBuilt           bool // the cache has reached the revision
	members           memberReports
	generatorFailures map[intent.Path]int // by cluster
}

// newFleetView asks the other nodes about all clusters.
func (a *API) newFleetView(ctx context.Context, set *intent.Set) *fleetView {
	return &fleetView{
		set: set, now: a.Now(), snapshots: a.Snapshots, isBuilt: a.isBuilt(set.Revision()),
		members: a.collectReports(ctx), generatorFailures: a.generatorReport(ctx, set, plugin.Query{}).FailureCounts,
	}
}

// report returns the status of a cluster, with the number of its problems instead of their list.
func (v *fleetView) report(cluster intent.Path) (out clusterReport, problems int) {
	status, summary := v.members.status(cluster), v.snapshots.Summary(cluster)
	if summary == nil || !v.isBuilt {
		return clusterReport{Cluster: cluster.ClusterName(), State: syncUnknown, Message: notBuiltMessage, Status: status, Relay: newRelayReport(v.set, cluster)}, 0
	}
	out, problems = newClusterReport(v.set, summary, status), summary.Problems+v.generatorFailures[cluster]
	out.setState(v.set, summary, problems, v.now)
	return out, problems
}
