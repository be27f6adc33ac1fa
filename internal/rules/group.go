package rules

import (
	"maps"
	"reflect"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
)

// checkGroup checks that the clusters in a group's placements exist, and that the group is consistent with its
// logical cloud.
func (tx *txn) checkGroup(c state.Change, spec *intent.GroupSpec) error {
	var v field.Violations
	for i, p := range spec.Placements {
		tx.checkClusters(c.Path, v.In("spec").In("placements").At(i).In("clusters"), p.Clusters)
	}
	if err := conflictError(&v, "a placement names a cluster that does not exist: register it first"); err != nil {
		return err
	}
	tx.checkLogicalCloud(c.New, &v)
	return conflictError(&v, "the group conflicts with its logical cloud")
}

// samePlacement reports whether two versions of a group have the same
// namespace, placements and sidecar scope.
func samePlacement(a, b *intent.GroupSpec) bool {
	return a.Namespace == b.Namespace &&
		a.SidecarScope == b.SidecarScope &&
		reflect.DeepEqual(a.Placements, b.Placements)
}

// affectsIntents reports whether the intents of a group must be validated again after a change of the group.
func affectsIntents(before, after *intent.GroupSpec) bool {
	return !samePlacement(before, after) ||
		before.IsLeftToEMCO() != after.IsLeftToEMCO() ||
		!maps.EqualFunc(before.AppLabels, after.AppLabels, maps.Equal)
}
