package affected

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// callerChanges tells apart the services that are affected only through their clients. A cluster that merely calls a service
// is planned without the clients that run elsewhere, so such a service can differ only on its own clusters and on those of the
// changed clients. See docs/design/write-path.md#independent-callers.
type callerChanges struct {
	states   []*state.State // the States before and after the change
	others   []intent.Path  // the units that are affected in another way too, in path order
	clusters []intent.Path  // where the changed clients and groups run in either State, in path order
}

// findCallerChanges examines changes, none of which may be of a cluster record.
func findCallerChanges(old, next *state.State, changes []state.Change) *callerChanges {
	c := &callerChanges{states: []*state.State{old, next}}
	c.others, _ = newFinder(old, next, withoutCallers).find(old, next, changes)

	var lists [][]intent.Path
	for _, change := range changes {
		path := change.Path
		if path.Kind() == intent.KindClientRule {
			path = path.Parent()
		}
		for _, st := range c.states {
			switch o := st.Get(path); {
			case o == nil:
			case o.Kind() == intent.KindClient:
				lists = append(lists, topology.ClientClusters(st, o))
			case o.Kind() == intent.KindGroup:
				lists = append(lists, plan.GroupClusters(st, o))
			}
		}
	}
	c.clusters = state.UniteClusters(lists...)
	return c
}

// clustersOf returns the clusters on which an affected unit may differ, in path order. areKnown is false if that may be any of
// the unit's clusters.
func (c *callerChanges) clustersOf(unit intent.Path) (clusters []intent.Path, areKnown bool) {
	if _, isOther := slices.BinarySearch(c.others, unit); isOther || unit.Kind() != intent.KindService {
		return nil, false
	}
	lists := [][]intent.Path{c.clusters}
	for _, st := range c.states {
		service := st.Get(unit)
		if service == nil {
			return nil, false
		}
		// One client's namespace can start a conflict with a VirtualService, which then applies to all callers.
		hasConflict := func(o *intent.Object) bool { return len(topology.Conflicts(st, o)) > 0 }
		related, isComplete := plan.RelatedServices(st, service)
		if !isComplete || slices.ContainsFunc(related, hasConflict) {
			return nil, false
		}
		for _, o := range related { // a mirror's target is planned with all of its clients where it runs
			lists = append(lists, topology.ServerClusters(st, o))
		}
	}
	return state.UniteClusters(lists...), true
}
