package intent

import (
	"slices"
	"strings"
)

// Role is a set of permissions. The OpenAPI document lists the roles that each
// path needs.
type Role string

// The roles.
const (
	Viewer    Role = "viewer"    // reads a project
	Editor    Role = "editor"    // reads and writes a project
	Installer Role = "installer" // sends a cluster's record and installs its bundle
	Edge      Role = "edge"      // receives a cluster's configuration
	Admin     Role = "admin"     // does everything
)

// A list of roles may also have these entries.
const (
	// AnyRole allows every authenticated caller, even one without a role.
	AnyRole Role = "any"
	// onAllProjects, after a role, is that role on all projects.
	onAllProjects = ":" + AllProjects
)

// EditAllProjects is the requirement that a caller may write to every project.
// Whoever does not meet it is a tenant, and is limited to the grants of its projects.
var EditAllProjects = RoleRequirement{Roles: []Role{Admin, Editor + onAllProjects}}

// RoleRequirement says which roles allow a request: any one of Roles, given for
// the project or the cluster that the request is about.
type RoleRequirement struct {
	Roles   []Role `json:"roles"`
	Project string `json:"project,omitempty"`
	Cluster string `json:"cluster,omitempty"` // provider/cluster
}

// RequireRole returns the requirement of a request about the object at a path.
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

// IsMetBy reports whether a role binding meets the requirement. A viewer or
// editor of one project also has that role for objects that belong to no project, such
// as a cluster; Roles says whether it may do anything there.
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
	case Installer, Edge:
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
		case role == Installer || role == Edge:
			name += " of cluster " + r.Cluster
		}
		names = append(names, name)
	}
	return strings.Join(names, " or ")
}

// MissingRole is the rejection of a caller who does not meet a requirement.
func MissingRole(caller string, q RoleRequirement) *Error {
	return Errorf(Forbidden, "%s may not do this: the role %s is required", caller, q)
}
