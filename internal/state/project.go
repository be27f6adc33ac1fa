package state

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// Project returns the grants of the project that a path is in, or nil if no admin has written them.
func (s *Set) Project(p intent.Path) *intent.ProjectSpec {
	if o := s.Get(p.Project()); o != nil {
		return o.Spec.(*intent.ProjectSpec)
	}
	return nil
}

// isConfined reports whether the author of a command may write to some projects
// only.
func (s *Set) isConfined(c Command) bool {
	if c.Authorization == nil {
		return c.Confined
	}
	return !s.HasRole(c.By, c.Authorization.Groups, intent.EditAllProjects)
}

// GrantingProjects returns the projects whose grants decide whether a tenant may write the objects of
// some operations, each once.
func GrantingProjects(ops []intent.Op) (out []intent.Path) {
	for _, op := range ops {
		if op.Object == nil || op.Path.Project() == "" {
			continue
		}
		out = append(out, op.Path.Project())
		if client, ok := op.Object.Spec.(*intent.ClientSpec); ok && client.Group != nil {
			out = append(out, client.Group.Path().Project())
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// checkGrantsAt returns [ErrOutdated] if the proposer has not checked a tenant's transaction against the
// current grants. effects are those of its operations.
func (s *Set) checkGrantsAt(c Command, effects []intent.Effect) error {
	if c.GrantsAt == nil || !s.isConfined(c) {
		return nil
	}
	var changing []intent.Op
	for i, op := range c.Ops {
		if effects[i] != intent.Unchanged {
			changing = append(changing, op)
		}
	}
	if s.hasOtherGrants(changing, *c.GrantsAt) {
		return ErrOutdated
	}
	return nil
}

// hasOtherGrants reports whether the grants for some operations have changed since a revision.
func (s *Set) hasOtherGrants(ops []intent.Op, since intent.Revision) bool {
	return slices.ContainsFunc(GrantingProjects(ops), func(p intent.Path) bool { return s.Get(p) == nil || s.Get(p).Revision() > since })
}
