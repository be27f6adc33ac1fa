package pipeline

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/snapshot/review/guard"
)

// addLiveRetirements adds a loss to report for each cluster record that retires a connected cluster.
// Confirming that loss corresponds to the force parameter of a request to retire a cluster.
func (w *write) addLiveRetirements(ctx context.Context, report *guard.LossReport) {
	var clusters []intent.Path
	for _, op := range w.command.Ops {
		isUnconfirmed := op.Retires() && !slices.Contains(w.Consent.ToObjects, op.Path)
		if isUnconfirmed && w.IsInUse != nil && w.IsInUse(ctx, op.Path) {
			clusters = append(clusters, op.Path)
		}
	}
	if len(clusters) == 0 {
		return
	}
	slices.Sort(clusters)
	report.Effects = append(report.Effects, "on "+w.describeClusters(clusters)+": the cluster that would be retired is connected, so it may still be in use")
	report.Objects = slices.Compact(slices.Sorted(slices.Values(append(report.Objects, clusters...))))
}

// warnOfKeptRetirements warns about cluster records that don't mention their cluster's retirement, as after a revert.
func warnOfKeptRetirements(_ context.Context, w *write) ([]warning.Warning, error) {
	var clusters []intent.Path
	for _, op := range w.command.Ops {
		writesCluster := op.Object != nil && op.Path.Kind() == intent.KindCluster
		if writesCluster && !op.Retires() && w.diff.New.Get(op.Path).IsRetired() {
			clusters = append(clusters, op.Path)
		}
	}
	if len(clusters) == 0 {
		return nil, nil
	}
	slices.Sort(clusters)
	return []warning.Warning{warning.New(warning.RetirementKept, "", "the retirement of "+w.describeClusters(clusters)+" stays in effect: to return a cluster to service, run `meshwright cluster release`; "+
		"otherwise add `retired: true` to its record, or delete the record")}, nil
}
