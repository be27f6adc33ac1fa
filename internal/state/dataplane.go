package state

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// MayUseAmbient reports, in constant time, whether any cluster or group specifies a data plane.
func (s *State) MayUseAmbient() bool {
	// Callers skip work only if the result is false, so only that result belongs in the read set.
	found := false
	s.scanIndex(indexKeyPrefix(ByDataPlane, ""), func(intent.Path) bool {
		found = true
		return false
	})
	if !found {
		track(s.reads, ByDataPlane, "")
	}
	return found
}

// hasAmbientFields reports whether o specifies a data plane.
func hasAmbientFields(o *intent.Object) bool {
	switch spec := o.Spec.(type) {
	case *v1.ClusterSpec:
		return spec != nil && spec.DataPlane != ""
	case *intent.GroupSpec:
		setsDataPlane := func(p intent.Placement) bool { return p.DataPlane != "" }
		return spec != nil && (spec.DataPlane != "" || slices.ContainsFunc(spec.Placements, setsDataPlane))
	}
	return false
}
