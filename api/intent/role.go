package intent

import (
	"slices"
	"strings"
)

// Role is a set of permissions. The OpenAPI document lists the roles that each
// path needs.
type Role string

// Valid values of [Role].
const (
	Viewer      Role = "viewer"    // reads a project
	Editor      Role = "editor"    // reads and writes a project
	Installer   Role = "installer" // submits a cluster record and installs the cluster's bundle
	ClusterRole Role = "cluster"   // receives a cluster's configuration
	Admin       Role = "admin"     // has all permissions
)

// A list of required roles may also contain these entries.
const (
	// AnyRole allows every authenticated caller, even one without a role.
	AnyRole Role = "any"
	// onAllProjects is a suffix that requires the role on all projects.
	onAllProjects = ":" + AllProjects
)

// EditAllProjects requires that a caller may write to every project. A caller who does not meet this
// requirement is a tenant, and is limited by the grants of their projects.
var EditAllProjects = RoleRequirement{Roles: []Role{Admin, Editor + onAllProjects}}

// ViewAllProjects requires that a caller may read every project.
var ViewAllProjects = RoleRequirement{Roles: []Role{Admin, Editor + onAllProjects, Viewer + onAllProjects}}

// RoleRequirement specifies which roles allow a request. The caller needs any one of Roles, bound to the
// project or cluster that the request targets.
type RoleRequirement struct {
	Roles   []Role `json:"roles"`
	Project string `json:"project,omitempty"`
	Cluster string `json:"cluster,omitempty"` // provider/cluster
}

// RequireRole returns the requirement that the caller has one of roles for the object at p.
func RequireRole(roles []Role, p Path) RoleRequirement {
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
func (r RoleRequirement) IsMetBy(b *RoleBindingSpec) bool {
	if b.Project == AllProjects && slices.Contains(r.Roles, b.Role+onAllProjects) {
		return true
	}
	if !slices.Contains(r.Roles, b.Role) {
		return false
	}
	switch b.Role {
	case Admin:
		return true
	case Viewer, Editor:
		return r.Project == "" || b.Project == AllProjects || b.Project == r.Project
	case Installer, ClusterRole:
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
		case r.Project != "" && (role == Viewer || role == Editor):
			name += " of project " + r.Project
		case role == Installer || role == ClusterRole:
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
