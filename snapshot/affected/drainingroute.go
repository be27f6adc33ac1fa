package affected

import (
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// hasDrainingRoutes reports whether any of some States has a draining route.
func hasDrainingRoutes(states []*state.State) bool {
	return slices.ContainsFunc(states, func(st *state.State) bool { return st.Len(intent.KindDrainingRoute) > 0 })
}

// addRetainedServices adds the services of changed draining routes, and those with a former gateway host that an
// affected unit claims or gives up.
func (f *finder) addRetainedServices(states ...*state.State) {
	if !hasDrainingRoutes(states) {
		return
	}
	for st, o := range f.foundIn(states) {
		drainingRoutes := st.DrainingRoutesWithHostOf(o)
		if o.Kind() == intent.KindDrainingRoute {
			drainingRoutes = append(drainingRoutes, o.Path)
		}
		for _, route := range drainingRoutes {
			for _, service := range st.ServicesOfPods(st.Get(route).DrainingRouteSpec().Pods) {
				f.add(service.Path)
			}
		}
	}
}

// addDrainingRoutes adds the draining routes whose objects on former servers may change: with their services, with
// these clusters, or with a raw object, which may be a policy that they lack.
func (f *finder) addDrainingRoutes(states ...*state.State) {
	if !hasDrainingRoutes(states) {
		return
	}
	servers, units := maps.Clone(f.touched), slices.Collect(maps.Keys(f.units))
	for _, unit := range units {
		if kind := unit.Kind(); kind == intent.KindIstioResource || kind == intent.KindGeneratorResult {
			servers[""] = true
		}
	}
	for _, st := range states {
		for cluster := range servers {
			f.add(slices.Collect(st.DrainingRoutesWithServer(cluster))...)
		}
		for _, unit := range units {
			if o := st.Get(unit); o != nil && o.Kind() == intent.KindService {
				for _, route := range st.DrainingRoutes(o) {
					f.add(route.Path)
				}
			}
		}
	}
}
