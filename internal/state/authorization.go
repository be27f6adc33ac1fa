package state

import (
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// RoleBindings yields the role bindings in effect for a user and the user's groups. A binding that names
// several of these subjects is yielded once for each.
func (s *State) RoleBindings(user string, groups []string) iter.Seq[*v1.RoleBindingSpec] {
	return func(yield func(*v1.RoleBindingSpec) bool) {
		subjects := []v1.Subject{{User: user}}
		for _, g := range groups {
			subjects = append(subjects, v1.Subject{Group: g})
		}
		for _, subject := range subjects {
			for p := range s.Lookup(BySubject, subjectKey(subject)) {
				if b := s.Get(p).RoleBindingSpec(); s.IsInEffect(b) && !yield(b) {
					return
				}
			}
		}
	}
}

// IsInEffect reports whether a role binding is in effect. A binding for a quarantined or retired cluster is not.
func (s *State) IsInEffect(b *v1.RoleBindingSpec) bool {
	return b.Cluster == "" || !s.IsShutOut(intent.ParseClusterName(b.Cluster))
}

// subjectKey returns the index value for a subject. It has a prefix because a user and a group may have the
// same name.
func subjectKey(s v1.Subject) string {
	if s.User != "" {
		return "user/" + s.User
	}
	return "group/" + s.Group
}

// Authorization lists the roles that a write requires of its author. They are checked on every attempt of the
// write, so revoking a role takes effect even during retries.
type Authorization struct {
	Groups   []string                 // the author's groups
	Required []intent.RoleRequirement // all of them must be met by role bindings
}

// HasRole reports whether the role bindings of a user and the user's groups meet the requirement q.
func (s *State) HasRole(user string, groups []string, q intent.RoleRequirement) bool {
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

// HasClusterRole reports whether a user, or one of the user's groups, has the cluster role for cluster.
func (s *State) HasClusterRole(user string, groups []string, cluster intent.Path) bool {
	if s.IsShutOut(cluster) {
		return false
	}
	isBound := func(subject v1.Subject) bool {
		return s.Has(ByClusterRole, cluster.ClusterName()+"/"+subjectKey(subject))
	}
	return isBound(v1.Subject{User: user}) || slices.ContainsFunc(groups, func(g string) bool { return isBound(v1.Subject{Group: g}) })
}
