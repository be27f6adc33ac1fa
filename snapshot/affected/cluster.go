package affected

import (
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// Clusters lists the clusters that changes between two Sets concern, even if only
// the metadata of an intent changes, in path order.
func Clusters(old, next *state.Set, changes []state.Change) []intent.Path {
	units, touched := Units(old, next, changes)
	for _, c := range changes {
		units = append(units, c.Path)
	}
	for _, unit := range sorted.Unique(units) {
		for _, set := range []*state.Set{old, next} {
			for _, cluster := range plan.ClustersOf(set, unit) {
				touched[cluster] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(touched))
}

// A ClusterLister lists clusters of a unit, in path order.
type ClusterLister func(set *state.Set, unit *intent.Object) []intent.Path

// ChangedClusters returns a lister of the [plan.UnitClusters] on which a unit may differ between two Sets. For an
// Istio resource that is the same in both, these are only the touched ones of [Units].
func ChangedClusters(old, next *state.Set, touched map[intent.Path]bool) ClusterLister {
	sorted := slices.Sorted(maps.Keys(touched))
	return func(set *state.Set, unit *intent.Object) []intent.Path {
		if p := unit.Path; p.Kind() != intent.KindIstioResource || old.Get(p) != next.Get(p) || old.Get(p.Group()) != next.Get(p.Group()) {
			return plan.UnitClusters(set, unit)
		}
		return slices.DeleteFunc(slices.Clone(sorted), func(cluster intent.Path) bool { return !plan.Concerns(set, unit, set.Get(cluster)) })
	}
}
