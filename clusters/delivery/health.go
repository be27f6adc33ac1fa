package delivery

import (
	"context"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/state"
)

// healthOf evaluates the cluster's facts, given its xDS status.
func (v *view) healthOf(cluster intent.Path, xds *response.XDSStatus) *health.Report {
	report := v.evaluator.Report(cluster, xds.Connectivity == response.Connected && xds.ViaAgent)
	return report.WithAgents(xds.EstablishedAgents)
}

// Health returns the health report for cluster.
func (o *Observer) Health(ctx context.Context, st *state.State, cluster intent.Path) *health.Report {
	v := o.newView(ctx, st, cluster)
	return v.healthOf(cluster, new(v.xdsStatus(cluster)))
}

// NewCallExaminer returns a CallExaminer for use within a single request.
func (o *Observer) NewCallExaminer(ctx context.Context, st *state.State, canSee func(intent.Path, ...intent.Path) bool) *health.CallExaminer {
	reports := map[intent.Path]*health.Report{}
	return &health.CallExaminer{State: st, CanSee: canSee, Report: func(cluster intent.Path) *health.Report {
		if reports[cluster] == nil {
			reports[cluster] = o.Health(ctx, st, cluster)
		}
		return reports[cluster]
	}}
}
