package intent

import (
	"slices"
	"strings"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// A list of required roles may also contain these entries.
const (
	// AnyRole allows every authenticated caller, even one without a role.
	AnyRole v1.Role = "any"
	// onAllProjects is a suffix that requires the role on all projects.
	onAllProjects = ":" + v1.AllProjects
)

// EditAllProjects requires that a caller may write to every project. A caller who does not meet this
// requirement is a tenant, and is limited by the grants of their projects.
var EditAllProjects = RoleRequirement{Roles: []v1.Role{v1.Admin, v1.Editor + onAllProjects}}

// ViewAllProjects requires that a caller may read every project.
var ViewAllProjects = RoleRequirement{Roles: []v1.Role{v1.Admin, v1.Editor + onAllProjects, v1.Viewer + onAllProjects}}

// RoleRequirement specifies which roles allow a request. The caller needs any one of Roles, bound to the
// project or cluster that the request targets.
type RoleRequirement struct {
	Roles   []v1.Role `json:"roles"`
	Project string    `json:"project,omitempty"`
	Cluster string    `json:"cluster,omitempty"` // provider/cluster
}

// RequireRole returns the requirement that the caller has one of roles for the object at p.
func RequireRole(roles []v1.Role, p Path) RoleRequirement {
	q := RoleRequirement{Roles: roles}
	switch {
	case p.Kind() == KindCluster:
		q.Cluster = p.ClusterName()
	case strings.HasPrefix(string(p), "/v2/projects/"):
		q.Project = p.Segment(2)
	}
	return q
}

// IsMetBy reports whether the role binding b meets the requirement. A viewer or editor of any project also has
// that role for objects outside projects, such as clusters. Roles determines whether that role is sufficient
// for the request.
func (r RoleRequirement) IsMetBy(b *v1.RoleBindingSpec) bool {
	if b.Project == v1.AllProjects && slices.Contains(r.Roles, b.Role+onAllProjects) {
		return true
	}
	if !slices.Contains(r.Roles, b.Role) {
		return false
	}
	switch b.Role {
	case v1.Admin:
		return true
	case v1.Viewer, v1.Editor:
		return r.Project == "" || b.Project == v1.AllProjects || b.Project == r.Project
	case v1.Installer, v1.ClusterRole:
		return r.Cluster != "" && b.Cluster == r.Cluster
	}
	return false
}

// String names the roles, as in "editor of project shop or admin".
func (r RoleRequirement) String() string {
	var names []string
	for _, role := range r.Roles {
		name, allProjects := strings.CutSuffix(string(role), onAllProjects)
		switch {
		case allProjects:
			name += " of all projects"
		case r.Project != "" && (role == v1.Viewer || role == v1.Editor):
			name += " of project " + r.Project
		case role == v1.Installer || role == v1.ClusterRole:
			name += " of cluster " + FormatClusters(r.Cluster)
		}
		names = append(names, name)
	}
	return strings.Join(names, " or ")
}

// MissingRole returns the [Forbidden] error for a caller who does not meet the requirement q.
func MissingRole(caller string, q RoleRequirement) *Error {
	return Errorf(Forbidden, "%s is not allowed to do this: the role %s is required", caller, q)
}
