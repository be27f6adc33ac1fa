package guard

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// scopeLosses returns the clusters on which turning on a group's sidecarScope hides open or audited services. Extending the setting
// to more clusters is no loss, because the group's apps have made no calls there.
func scopeLosses(old, next *state.State, unit intent.Path, canSee func(intent.Path, ...intent.Path) bool) map[loss][]intent.Path {
	if unit.Kind() != intent.KindGroup {
		return nil
	}
	if before := old.Get(unit); before != nil && before.GroupSpec().SidecarScope {
		return nil
	}

	out := map[loss][]intent.Path{}
	for _, change := range traffic.ScopedOnlyIn(next, old, unit) {
		if len(change.Hidden) == 0 {
			continue
		}
		found := loss{opening: "sidecarScope would hide " + change.DescribeHidden(canSee) + " from the sidecars in namespace " +
			next.Namespace(unit) + ", so calls to them would fail or lose mutual TLS: declare a client of each one that the namespace calls"}
		out[found] = state.UniteClusters(out[found], change.Clusters)
	}
	return out
}
