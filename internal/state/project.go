package state

import (
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// Project returns the grants of the project that contains p, or nil if no admin has created the project object.
func (s *State) Project(p intent.Path) *v1.ProjectSpec {
	if o := s.Get(p.Project()); o != nil {
		return o.ProjectSpec()
	}
	return nil
}
