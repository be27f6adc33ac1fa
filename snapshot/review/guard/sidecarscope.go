package guard

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// scopeLosses returns the clusters on which turning on a group's sidecarScope hides open or audited services. Extending the setting
// to more clusters is a loss only where other groups' apps already run in the namespace.
func scopeLosses(old, next *state.State, unit intent.Path, canSee func(intent.Path, ...intent.Path) bool) map[loss][]intent.Path {
	if unit.Kind() != intent.KindGroup {
		return nil
	}
	before := old.Get(unit)
	isOnlyExtended := func(cluster intent.Path) bool {
		return before != nil && before.GroupSpec().SidecarScope && len(topology.GroupsInNamespace(old, next.Namespace(unit), cluster)) == 0
	}

	out := map[loss][]intent.Path{}
	for _, change := range traffic.ScopedOnlyIn(next, old, unit) {
		clusters := slices.DeleteFunc(slices.Clone(change.Clusters), isOnlyExtended)
		if len(change.Hidden) == 0 || len(clusters) == 0 {
			continue
		}
		found := loss{opening: "sidecarScope would hide " + change.DescribeHidden(canSee) + " from the sidecars in namespace " +
			next.Namespace(unit) + ", so calls to them would fail or lose mutual TLS: declare a client of each one that the namespace calls"}
		out[found] = state.UniteClusters(out[found], clusters)
	}
	return out
}
