package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// Parts selects a subset of a unit's objects and problems. A service's parts can be planned separately, because
// they change at different times and vary differently between clusters. For example, each cluster in a region
// has its own endpoint list, but all of them allow the same callers.
type Parts uint8

const (
	// AccessPart contains the policies for a service's pods. It is empty for other kinds of units.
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
