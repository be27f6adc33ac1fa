package topology

import (
	"cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// DataPlane returns the data plane of a group's app on a cluster. The placement's setting takes precedence over
// the group's, which takes precedence over the cluster's.
func DataPlane(s *state.State, group intent.Path, app string, cluster *intent.Object) v1.DataPlane {
	if g := s.Group(group); g != nil {
		spec := g.GroupSpec()
		for i := range spec.Placements {
			if spec.Placements[i].App == app {
				return PlacementPlane(spec, i, cluster)
			}
		}
	}
	return cmp.Or(cluster.ClusterSpec().DataPlane, v1.Sidecar)
}

// PlacementPlane is like [DataPlane] for the app in the group's i-th placement.
func PlacementPlane(group *intent.GroupSpec, i int, cluster *intent.Object) v1.DataPlane {
	return cmp.Or(group.Placements[i].DataPlane, group.DataPlane, cluster.ClusterSpec().DataPlane, v1.Sidecar)
}
