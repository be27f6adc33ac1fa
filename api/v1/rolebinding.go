package v1

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"

	"github.com/meshwright/meshwright/api/intent/field"
)

// RoleBinding describes a role that is granted to users and groups.
type RoleBinding struct {
	TypeMeta
	// The document's name, and descriptive data for people and tools.
	Metadata NamedMetadata `json:"metadata"`
	// Grants a role to users and groups. The roles are:
	//
	// - `viewer`: can read its project, and send dry runs for it.
	// - `editor`: can also write to its project. Viewers and editors can both read cluster records and cluster status.
	// - `installer`: can submit its cluster's record, and install the cluster's bundle.
	// - `cluster`: can receive its cluster's configuration.
	// - `admin`: can do everything.
	//
	// In the REST API reference, `x-roles` lists the roles that may call each operation. There, `editor:*` means an
	// editor of all projects, and `any` means any authenticated caller.
	Spec RoleBindingSpec `json:"spec"`
	Exported
}

// AllProjects is the value of [RoleBindingSpec.Project] that binds a role on all projects, including future
// ones.
const AllProjects = "*"

// RoleBindingSpec grants a role to users and groups.
type RoleBindingSpec struct {
	// The role to grant. `viewer` and `editor` require `project`. `installer` and `cluster` require `cluster`.
	Role Role `json:"role" jsonschema:"enum=viewer,enum=editor,enum=installer,enum=cluster,enum=admin"`
	// The project that the role applies to, or `*` for all projects. Required for the roles viewer and editor.
	Project string `json:"project,omitempty"`
	// The cluster that the role applies to, such as `shop-1`. Required for the roles installer and cluster.
	Cluster string `json:"cluster,omitempty"`
	// The users and groups to grant the role to. Each entry specifies either `user` or `group`.
	Subjects []Subject `json:"subjects" jsonschema:"minItems=1"`

	// The fields that an installer may change in the record of its own cluster. An installer may always change
	// `ipFamilies`, `istio.revision` and `istio.pathNormalization`.
	Allow *WritableFields `json:"allow,omitempty"`
}

// Subject is a user or a group of users, identified by the name in their credentials.
type Subject struct {
	// The user's name, as the hub derives it from the credential. For an OIDC token, the form is ISSUER-URL#SUBJECT.
	User string `json:"user,omitempty"`
	// The name of a group in the caller's credential. For an OIDC token, the form is ISSUER-URL#GROUP.
	Group string `json:"group,omitempty"`
}

// Normalize converts values to their canonical form, and fills in defaults.
func (r *RoleBindingSpec) Normalize() { r.Role = Role(strings.ToLower(string(r.Role))) }

// Validate adds the violations that can be detected without other documents to v.
func (r *RoleBindingSpec) Validate(v *field.Violations) {
	v.In("role").OneOf(string(r.Role), string(Viewer), string(Editor), string(Installer), string(ClusterRole), string(Admin))
	ofProject := r.Role == Viewer || r.Role == Editor
	ofCluster := r.Role == Installer || r.Role == ClusterRole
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

// SubjectNames returns each user's name, or "group NAME".
func SubjectNames(subjects []Subject) (names []string) {
	for _, s := range subjects {
		names = append(names, cmp.Or(s.User, "group "+s.Group))
	}
	return names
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
