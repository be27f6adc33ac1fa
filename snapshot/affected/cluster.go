package affected

import (
	"maps"
	"slices"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// Clusters returns, in path order, the clusters affected by the changes between old and next. Changes to an
// intent's metadata alone are included.
func Clusters(old, next *state.State, changes []state.Change) []intent.Path {
	units, touched := Units(old, next, changes)
	for _, c := range changes {
		units = append(units, c.Path)
	}
	for _, unit := range sorted.Unique(units) {
		for _, st := range []*state.State{old, next} {
			for _, cluster := range plan.ClustersOf(st, unit) {
				touched[cluster] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(touched))
}

// A ClusterLister returns clusters that a unit applies to, in path order.
type ClusterLister func(st *state.State, unit *intent.Object) []intent.Path

// ChangedClusters returns the results of [Units], and a function that lists the subset of a unit's
// [plan.UnitClusters] on which the unit may differ between old and next. A unit that is affected only by
// changes to cluster records can differ only on those clusters and on the clusters that they call or are called
// by. For a service that is affected through its clients, see [callerChanges].
func ChangedClusters(
	old, next *state.State,
	changes []state.Change,
) (units []intent.Path, touched map[intent.Path]bool, clustersOf ClusterLister) {
	units, touched = Units(old, next, changes)
	byIntents := slices.Clone(units) // cloned because callers may reorder units
	ofIntents := changes
	if len(touched) > 0 {
		ofIntents = withoutRecords(changes)
		byIntents, _ = Units(old, next, ofIntents)
	}
	callers := findCallerChanges(old, next, ofIntents)
	p := &peerFinder{states: []*state.State{old, next}, touched: slices.Sorted(maps.Keys(touched)), units: slices.Clone(units)}
	p.patterns = ServicesWithChangedPatterns(old, next, WithoutUnusedLabels(old, next, changes))
	return units, touched, func(st *state.State, unit *intent.Object) []intent.Path {
		_, isByIntent := slices.BinarySearch(byIntents, unit.Path)
		if path := unit.Path; path.Kind() == intent.KindIstioResource {
			isByIntent = old.Get(path) != next.Get(path) || old.Get(path.Group()) != next.Get(path.Group())
			isByIntent = isByIntent || len(topology.Conflicts(old, unit))+len(topology.Conflicts(next, unit)) > 0
		}
		var ofCallers []intent.Path
		if isByIntent {
			var areKnown bool
			if ofCallers, areKnown = callers.clustersOf(unit.Path); !areKnown {
				return plan.UnitClusters(st, unit)
			}
			if len(touched) == 0 {
				return concerned(st, unit, ofCallers)
			}
		}
		if peers, areKnown := p.peersOf(unit); areKnown {
			return concerned(st, unit, state.UniteClusters(p.touched, peers, ofCallers))
		}
		return plan.UnitClusters(st, unit)
	}
}

// OnlyByRecords returns a function that reports whether one of the [Units] is affected only by changes to cluster records.
func OnlyByRecords(old, next *state.State, changes []state.Change) func(unit intent.Path) bool {
	byIntents := sync.OnceValue(func() []intent.Path {
		units, _ := Units(old, next, withoutRecords(changes))
		return units
	})
	return func(unit intent.Path) bool {
		_, isByIntent := slices.BinarySearch(byIntents(), unit)
		return !isByIntent
	}
}

// withoutRecords returns a copy of changes without those of cluster records and their former trust domains.
func withoutRecords(changes []state.Change) []state.Change {
	return slices.DeleteFunc(slices.Clone(changes), func(c state.Change) bool {
		return c.Path.Kind() == intent.KindCluster || c.Path.Kind() == intent.KindFormerDomain
	})
}

// concerned returns the intersection of clusters and the unit's [plan.UnitClusters].
func concerned(st *state.State, unit *intent.Object, clusters []intent.Path) []intent.Path {
	if len(clusters) <= fewClusters {
		return slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool {
			return !plan.Concerns(st, unit, st.Get(cluster))
		})
	}
	return state.CommonClusters(clusters, plan.UnitClusters(st, unit))
}
