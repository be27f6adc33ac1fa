package pipeline

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// checkClosedNamespaces rejects a write of groups or services that puts an open or audited service into a closed namespace, which
// would refuse the service's calls. See docs/design/authorization.md#closed-namespaces.
func checkClosedNamespaces(_ context.Context, w *write) error {
	isOfGroupOrService := func(c state.Change) bool {
		return c.Path.Kind() == intent.KindGroup || c.Path.Kind() == intent.KindService
	}
	isExempt := w.command.Kind != rules.Transact || w.IsFromEMCO || w.decision.RevokesInGroups || w.isOnlyRevert()
	if isExempt || !slices.ContainsFunc(w.diff.Changes, isOfGroupOrService) {
		return nil
	}
	const remedy = "set `authorization: clients` in each such service, or remove `undeclared: deny` from the group; one write can change both"
	if conflict := describeShutOff(w.diff, w.caller.CanRead); conflict != "" {
		return intent.Errorf(intent.Conflict, "%s: %s", conflict, remedy)
	}
	for _, o := range w.relatedRollouts() { // even the clusters that a rollout has reached return to the held versions if it fails
		if conflict := describeShutOff(w.diff.WithHold(o.Path), w.caller.CanRead); conflict != "" {
			return intent.Errorf(intent.Conflict,
				"%s, because a rollout still holds earlier documents: wait until the rollout has ended, or %s", conflict, remedy)
		}
	}
	return nil
}

// describeShutOff describes the services that the groups and services in d newly shut off. It returns "" if there are none.
// canRead may be nil.
func describeShutOff(d *diff.Diff, canRead func(intent.Path) bool) string {
	var names []string
	var clusters []intent.Path
	hasUnreadable := false
	for _, unit := range d.Units() {
		found := slices.DeleteFunc(plan.ShutOffClusters(d.New, d.New.Get(unit)), func(cluster intent.Path) bool {
			// If the earlier documents have the same effect with the new cluster record, they are not the cause.
			return plan.IsShutOff(d.Old, d.Old.Get(unit), d.New.Get(cluster))
		})
		switch {
		case len(found) == 0:
		case canRead == nil || canRead(unit):
			names = append(names, document.Name(unit))
			clusters = state.UniteClusters(clusters, found)
		default:
			hasUnreadable = true
		}
	}

	const conflict = "a closed namespace would refuse the calls to open or audited services"
	if hasUnreadable {
		if len(names) == 0 {
			return conflict + " that you may not read"
		}
		names = append(names, "others that you may not read")
	}
	if len(names) == 0 {
		return ""
	}
	return "on " + topology.DescribeClusters(d.New, clusters) + ", " + conflict + " (" + traffic.ListNames(names) + ")"
}
