package affected

import (
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// hasDrainingRoutes reports whether any of the states contains a draining route.
func hasDrainingRoutes(states ...*state.State) bool {
	return slices.ContainsFunc(states, func(st *state.State) bool { return st.Len(intent.KindDrainingRoute) > 0 })
}

// addRetainedServices adds the services that unit retains, if it is a draining route, and the services whose
// former gateway host is claimed or released by unit.
func (f *finder) addRetainedServices(st *state.State, unit *intent.Object) {
	if !hasDrainingRoutes(st) {
		return
	}
	drainingRoutes := topology.DrainingRoutesWithHostOf(st, unit)
	if unit.Kind() == intent.KindDrainingRoute {
		drainingRoutes = append(drainingRoutes, unit.Path)
	}
	for _, route := range drainingRoutes {
		f.addObjects(slices.Values(topology.ServicesOfPods(st, st.Get(route).DrainingRouteSpec().Pods)))
	}
}

// addDrainingRoutes adds the draining routes whose objects may change on the clusters that used to run the
// service. They can change with the service, with those clusters' records, or with an IstioResource or
// generator result, which may be a policy that those clusters lack.
func (f *finder) addDrainingRoutes(states ...*state.State) {
	if !hasDrainingRoutes(states...) {
		return
	}
	servers := maps.Clone(f.touched)
	units := slices.Collect(maps.Keys(f.units))
	for _, unit := range units {
		if kind := unit.Kind(); kind == intent.KindIstioResource || kind == intent.KindGeneratorResult {
			servers[""] = true
		}
	}
	for _, st := range states {
		for cluster := range servers {
			f.add(slices.Collect(topology.DrainingRoutesWithServer(st, cluster))...)
		}
		for _, unit := range units {
			if o := st.Get(unit); o != nil && o.Kind() == intent.KindService {
				for _, route := range topology.DrainingRoutes(st, o) {
					f.add(route.Path)
				}
			}
		}
	}
}
