package state

import "github.com/meshwright/meshwright/api/intent"

// Project returns the grants of the project that a path is in, or nil if no admin has written them.
func (s *State) Project(p intent.Path) *intent.ProjectSpec {
	if o := s.Get(p.Project()); o != nil {
		return o.ProjectSpec()
	}
	return nil
}
