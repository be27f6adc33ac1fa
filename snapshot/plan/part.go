package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// Parts selects some of the objects and problems of a unit. The parts of a service can be planned separately,
// because they change at different times and vary differently: each server of a region has its own list of
// endpoints, but all of them admit the same callers.
type Parts uint8

const (
	// AccessPart contains the policies of a service's pods. It is empty for other kinds of units.
	AccessPart Parts = 1 << iota
	// RoutingPart contains everything else, including the policies of waypoints and gateways.
	RoutingPart
	// AllParts selects the whole unit.
	AllParts = AccessPart | RoutingPart
)

// Has reports whether part is selected.
func (p Parts) Has(part Parts) bool { return p&part != 0 }

// PartsOn returns the parts that a unit has on one of its [UnitClusters].
func PartsOn(st *state.State, unit, cluster *intent.Object) Parts {
	if unit.Kind() == intent.KindService {
		if _, isServer := slices.BinarySearch(st.ServerClusters(unit), cluster.Path); isServer {
			return AllParts
		}
	}
	return RoutingPart
}
