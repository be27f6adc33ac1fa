package lint

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// A fleet caches the cluster classes of a State for the duration of one request.
type fleet struct {
	state   *state.State
	classOf plan.ClassFunc
	units   map[plan.ClusterClass][]intent.Path
}

func newFleet(st *state.State) *fleet {
	return &fleet{st, plan.ClusterClasses(st).Memoize(), map[plan.ClusterClass][]intent.Path{}}
}

// unitsOf returns the [plan.ClusterUnits] of an existing cluster. Callers must not modify them.
func (f *fleet) unitsOf(cluster intent.Path) []intent.Path {
	class := f.classOf(f.state.Get(cluster))
	units, isKnown := f.units[class]
	if !isKnown {
		units = slices.Clip(plan.ClusterUnits(f.state, cluster))
		f.units[class] = units
	}
	return units
}
