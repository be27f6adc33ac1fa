package state

import (
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// HasObjectsIn reports whether a project or a cluster provider contains any object, or any version that a rollout holds.
func (s *State) HasObjectsIn(p intent.Path) bool {
	for _, k := range []intent.Kind{intent.KindCluster, intent.KindLogicalCloud, intent.KindGroup} {
		for range s.List(k, p) {
			return true
		}
	}
	return len(s.RolloutsHolding(p)) > 0
}

// Project returns the grants of the project that contains p, or nil if no admin has created the project object.
func (s *State) Project(p intent.Path) *v1.ProjectSpec {
	if o := s.Get(p.Project()); o != nil {
		return o.ProjectSpec()
	}
	return nil
}
