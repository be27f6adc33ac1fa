package delivery

import (
	"context"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/state"
)

// healthOf evaluates the cluster's facts, given its xDS status.
func (v *observation) healthOf(cluster intent.Path, xds *response.XDSStatus) *health.Report {
	report := v.evaluator.Report(cluster, xds.Connectivity == response.Connected && xds.ViaAgent && !xds.AwaitsFacts)
	if xds.IsSinceEstimated {
		report = report.WithEstimatedDisconnection()
	}
	return report.WithAgents(xds.EstablishedAgents).WithConnection(v.disconnectedAt(cluster, xds), xds.AwaitsFacts)
}

// disconnectedAt returns when a disconnected cluster was last seen, which may be an estimate. It is zero for other
// clusters, including those that are not expected to connect.
func (v *observation) disconnectedAt(cluster intent.Path, xds *response.XDSStatus) time.Time {
	record := v.state.Get(cluster)
	if xds.Connectivity != response.Disconnected || record == nil || record.IsShutOut() {
		return time.Time{}
	}
	if record.ClusterSpec().Delivery == v1.DeliverBundle && !v.state.HasJoinedAgent(cluster) {
		return time.Time{}
	}
	return xds.Since
}

// Health returns the health report for cluster.
func (o *Observer) Health(ctx context.Context, st *state.State, cluster intent.Path) *health.Report {
	v := o.observe(ctx, st, cluster)
	return v.healthOf(cluster, new(v.xdsStatus(cluster)))
}

// NewCallExaminer returns a CallExaminer for use within a single request.
func (o *Observer) NewCallExaminer(
	ctx context.Context,
	st *state.State,
	canSee func(intent.Path, ...intent.Path) bool,
) *health.CallExaminer {
	reports := map[intent.Path]*health.Report{}
	load := func(clusters ...intent.Path) {
		missing := slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool { return reports[cluster] != nil })
		if len(missing) == 0 {
			return
		}
		v := o.observe(ctx, st, missing...)
		for _, cluster := range missing {
			reports[cluster] = v.healthOf(cluster, new(v.xdsStatus(cluster)))
		}
	}
	return &health.CallExaminer{State: st, CanSee: canSee, Load: load, Report: func(cluster intent.Path) *health.Report {
		load(cluster)
		return reports[cluster]
	}}
}
