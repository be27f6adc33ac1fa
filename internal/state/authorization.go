package state

import (
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// RoleBindings yields the role bindings of a user and its groups that are in force. A binding
// that names several of them is yielded several times.
func (s *Set) RoleBindings(user string, groups []string) iter.Seq[*intent.RoleBindingSpec] {
	return func(yield func(*intent.RoleBindingSpec) bool) {
		subjects := []intent.Subject{{User: user}}
		for _, g := range groups {
			subjects = append(subjects, intent.Subject{Group: g})
		}
		for _, subject := range subjects {
			for p := range s.lookup(bySubject, subjectKey(subject)) {
				if b := s.Get(p).Spec.(*intent.RoleBindingSpec); s.IsInForce(b) && !yield(b) {
					return
				}
			}
		}
	}
}

// IsInForce reports whether a role binding counts. One for a quarantined cluster does not.
func (s *Set) IsInForce(b *intent.RoleBindingSpec) bool {
	return b.Cluster == "" || !s.IsQuarantined(intent.ParseClusterName(b.Cluster))
}

// subjectKey returns the index value of the subject. A user and a group may have the
// same name.
func subjectKey(s intent.Subject) string {
	if s.User != "" {
		return "user/" + s.User
	}
	return "group/" + s.Group
}

// Authorization has the roles that the author of a command must still have when the
// command is applied. The node that took the request may have known an older
// Set, in which the author had a role that it has lost since.
type Authorization struct {
	Groups   []string                 `json:"groups,omitempty"` // of the author, whose name is Command.By
	Required []intent.RoleRequirement `json:"required"`         // all of them must be met by role bindings
}

// HasRole reports whether the role bindings of a user and its groups meet a
// requirement.
func (s *Set) HasRole(user string, groups []string, q intent.RoleRequirement) bool {
	if slices.Contains(q.Roles, intent.AnyRole) {
		return true
	}
	for b := range s.RoleBindings(user, groups) {
		if q.IsMetBy(b) {
			return true
		}
	}
	return false
}

// authorize refuses a command whose author lacks a role that it takes.
func (s *Set) authorize(c Command) error {
	if c.Authorization == nil {
		return nil
	}
	for _, q := range c.Authorization.Required {
		if !s.HasRole(c.By, c.Authorization.Groups, q) {
			return intent.MissingRole(c.By, q)
		}
	}
	return nil
}

// IsEdge reports whether a user, or one of its groups, is bound to the role edge for a cluster.
func (s *Set) IsEdge(user string, groups []string, cluster intent.Path) bool {
	if s.IsQuarantined(cluster) {
		return false
	}
	isBound := func(subject intent.Subject) bool { return s.has(byEdge, cluster.ClusterName()+"/"+subjectKey(subject)) }
	return isBound(intent.Subject{User: user}) || slices.ContainsFunc(groups, func(g string) bool { return isBound(intent.Subject{Group: g}) })
}
