// Package diff compares what clusters receive before and after a write.
//
// A [Diff] finds the units that the write affects, divides their clusters into classes that receive the same
// objects, and generates these objects once for each class. All checks of a write share one Diff.
package diff

import (
	"iter"
	"maps"
	"slices"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// A Diff compares two States. It computes its results on demand and keeps them. It is not safe for concurrent use,
// except for [Diff.Units], [Diff.Parts], [Diff.Clusters] and [Diff.Includes].
type Diff struct {
	Old, New *state.State
	Changes  []state.Change // the objects that differ between the States

	scope   func() scope
	stages  *stages // nil unless the Diff is limited to some clusters, see [Diff.Stages]
	classes *classes
}

// scope is the part of the fleet that the changes can affect.
type scope struct {
	units      []intent.Path
	written    map[intent.Path]bool
	clustersOf affected.ClusterLister
	partsOf    func(unit intent.Path) plan.Parts
}

// New returns the comparison of two States that differ by some changes. It ignores their rollouts.
func New(old, next *state.State, changes []state.Change) *Diff {
	return &Diff{Old: old, New: next, Changes: changes, classes: &classes{}, scope: sync.OnceValue(func() (s scope) {
		s.units, s.written, s.clustersOf = affected.ChangedClusters(old, next, changes)
		s.partsOf = affected.Parts(old, next, changes)
		return s
	})}
}

// OfRollout returns the comparison of a State without and with the change of an active rollout.
func OfRollout(st *state.State, rollout *intent.Object) *Diff {
	staged := st.WithRollout(rollout)
	return New(st, staged, st.ChangesTo(staged, st.RolloutPathsApart(staged)))
}

// Units returns the units whose objects may differ, in path order. The caller may modify the list.
func (d *Diff) Units() []intent.Path { return slices.Clone(d.scope().units) }

// Parts returns the parts of one of the [Diff.Units] that may differ.
func (d *Diff) Parts(unit intent.Path) plan.Parts { return d.scope().partsOf(unit) }

// WrittenClusters yields the clusters whose records were created, changed or deleted.
func (d *Diff) WrittenClusters() iter.Seq[intent.Path] { return maps.Keys(d.scope().written) }

// Clusters returns the clusters on which the objects of a unit may differ, in path order. set is the Old or the New
// State, and unit is its version of one of the [Diff.Units], or nil. The caller must not modify the list.
func (d *Diff) Clusters(st *state.State, unit *intent.Object) []intent.Path {
	if unit == nil {
		return nil
	}
	return d.scope().clustersOf(st, unit)
}
