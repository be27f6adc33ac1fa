package intent

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/meshwright/meshwright/api/intent/field"
)

// AllProjects is the value of [RoleBindingSpec.Project] that binds a role on all projects, including future
// ones.
const AllProjects = "*"

// RoleBindingSpec grants a role to users and groups.
type RoleBindingSpec struct {
	Role     Role      `json:"role"`
	Project  string    `json:"project,omitempty"` // for the viewer and editor roles
	Cluster  string    `json:"cluster,omitempty"` // for the installer and cluster roles: provider/cluster
	Subjects []Subject `json:"subjects"`

	Allow *WritableFields `json:"allow,omitempty"` // for the installer role
}

// Subject is a user or a group of users, identified by the name in their credentials.
type Subject struct {
	User  string `json:"user,omitempty"`
	Group string `json:"group,omitempty"`
}

func (r *RoleBindingSpec) normalize() { r.Role = Role(strings.ToLower(string(r.Role))) }

func (r *RoleBindingSpec) validate(v *field.Violations) {
	v.In("role").OneOf(string(r.Role), string(Viewer), string(Editor), string(Installer), string(ClusterRole), string(Admin))
	ofProject, ofCluster := r.Role == Viewer || r.Role == Editor, r.Role == Installer || r.Role == ClusterRole
	switch {
	case !ofProject && r.Project != "":
		v.In("project").Add("the role %s does not apply to a project: omit this field", field.Clip(string(r.Role)))
	case ofProject && r.Project == "":
		v.In("project").Add("must name the project that the role is for, or %s for all", AllProjects)
	case ofProject && r.Project != AllProjects:
		v.In("project").Check(field.CheckName(r.Project))
	}
	switch {
	case !ofCluster && r.Cluster != "":
		v.In("cluster").Add("the role %s does not apply to a cluster: omit this field", field.Clip(string(r.Role)))
	case ofCluster:
		v.In("cluster").Check(field.CheckClusterName(r.Cluster))
	}
	switch {
	case r.Allow != nil && r.Role != Installer:
		v.In("allow").Add("only the installer role can write a cluster record: omit this field")
	case r.Allow != nil:
		r.Allow.validate(v.In("allow"))
	}
	if len(r.Subjects) == 0 {
		v.In("subjects").Add("must name at least one user or group")
	}
	seen := map[Subject]int{}
	for i, s := range r.Subjects {
		s.validate(v.In("subjects").At(i))
		if first, ok := seen[s]; ok {
			v.In("subjects").At(i).Add("is already at index %d", first)
		} else {
			seen[s] = i
		}
	}
}

func (s Subject) validate(v *field.Violations) {
	if (s.User == "") == (s.Group == "") {
		v.Add("must name either a user or a group")
	}
	v.In("user").Check(CheckSubject(s.User))
	v.In("group").Check(CheckSubject(s.Group))
}

// CheckSubject returns the reason why name is not a valid user or group name, or "" if it is valid.
func CheckSubject(name string) string {
	switch {
	case len(name) > field.MaxText:
		return fmt.Sprintf("must be at most %d bytes, but is %d", field.MaxText, len(name))
	case strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsGraphic(r) }), strings.TrimSpace(name) != name:
		return fmt.Sprintf("%q must contain only printable characters, with no leading or trailing spaces", field.Clip(name))
	}
	return ""
}
