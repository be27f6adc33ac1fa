package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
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

// JoinParts returns the whole plan of a service on a cluster that runs it, from the plans of its two parts. access may have been
// planned for another cluster in the same class.
func JoinParts(routing, access *Unit) *Unit {
	whole := *routing
	server := *access.ServerConfig
	server.Ingress = routing.ServerConfig.Ingress
	whole.ServerConfig = &server
	whole.Problems = slices.Concat(routing.Problems, access.Problems)
	return &whole
}

// PartsOn returns the parts that a unit has on one of its [UnitClusters].
func PartsOn(st *state.State, unit, cluster *intent.Object) Parts {
	if unit.Kind() == intent.KindService {
		if _, isServer := slices.BinarySearch(topology.ServerClusters(st, unit), cluster.Path); isServer {
			return AllParts
		}
	}
	return RoutingPart
}
