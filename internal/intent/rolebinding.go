package intent

import (
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Role is a set of permissions. The OpenAPI document lists the roles that each
// path needs.
type Role string

// The roles.
const (
	Viewer    Role = "viewer"    // reads a project
	Editor    Role = "editor"    // reads and writes a project
	Installer Role = "installer" // updates a cluster's record and installs its bundle
	Edge      Role = "edge"      // receives a cluster's configuration
	Admin     Role = "admin"     // does everything
)

// AllProjects is the project of a role binding for all projects, including
// future ones.
const AllProjects = "*"

// RoleBindingSpec gives a role to users and groups.
type RoleBindingSpec struct {
	Role     Role      `json:"role"`
	Project  string    `json:"project,omitempty"` // of a viewer or editor
	Cluster  string    `json:"cluster,omitempty"` // of an installer or edge: provider/cluster
	Subjects []Subject `json:"subjects"`
}

// Subject is a user, or all members of a group, with the name that their
// credentials give them.
type Subject struct {
	User  string `json:"user,omitempty"`
	Group string `json:"group,omitempty"`
}

// RoleBindings yields the role bindings of a user and its groups. A binding
// that names several of them is yielded several times.
func (s *Set) RoleBindings(user string, groups []string) iter.Seq[*RoleBindingSpec] {
	return func(yield func(*RoleBindingSpec) bool) {
		subjects := []Subject{{User: user}}
		for _, g := range groups {
			subjects = append(subjects, Subject{Group: g})
		}
		for _, subject := range subjects {
			for p := range s.lookup(bySubject, subject.key()) {
				if !yield(s.Get(p).Spec.(*RoleBindingSpec)) {
					return
				}
			}
		}
	}
}

// key returns the index value of the subject. A user and a group may have the
// same name.
func (s Subject) key() string {
	if s.User != "" {
		return "user/" + s.User
	}
	return "group/" + s.Group
}

func (r *RoleBindingSpec) normalize() { r.Role = Role(strings.ToLower(string(r.Role))) }

func (r *RoleBindingSpec) validate(v *field.Violations) {
	v.In("role").OneOf(string(r.Role), string(Viewer), string(Editor), string(Installer), string(Edge), string(Admin))
	ofProject, ofCluster := r.Role == Viewer || r.Role == Editor, r.Role == Installer || r.Role == Edge
	switch {
	case !ofProject && r.Project != "":
		v.In("project").Add("the role %s is not for a project: leave it out", field.Clip(string(r.Role)))
	case ofProject && r.Project == "":
		v.In("project").Add("must name the project that the role is for, or %s for all", AllProjects)
	case ofProject && r.Project != AllProjects:
		v.In("project").Check(field.CheckName(r.Project))
	}
	switch {
	case !ofCluster && r.Cluster != "":
		v.In("cluster").Add("the role %s is not for a cluster: leave it out", field.Clip(string(r.Role)))
	case ofCluster:
		v.In("cluster").Check(field.CheckClusterName(r.Cluster))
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

// CheckSubject returns what is wrong with the name of a user or group, or "" if
// a credential can have it.
func CheckSubject(name string) string {
	switch {
	case len(name) > field.MaxText:
		return fmt.Sprintf("must be at most %d bytes, has %d", field.MaxText, len(name))
	case strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsGraphic(r) }), strings.TrimSpace(name) != name:
		return fmt.Sprintf("%q must hold printable characters only, and no space around them", field.Clip(name))
	}
	return ""
}

// A list of roles may also have these entries.
const (
	// AnyRole allows every authenticated caller, even one without a role.
	AnyRole Role = "any"
	// onAllProjects, after a role, is that role on all projects.
	onAllProjects = ":" + AllProjects
)

// EditAllProjects is the requirement that a caller may write to every project.
// Whoever does not meet it is confined to the namespaces of its own projects.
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
// editor of one project also has that role for what belongs to no project, such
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

// Authorization is what the author of a command must still be allowed when the
// command is applied. The node that took the request may have known an older
// Set, in which the author had a role that it has lost since.
type Authorization struct {
	Groups   []string          `json:"groups,omitempty"` // of the author, whose name is Command.By
	Required []RoleRequirement `json:"required"`         // all of them must be met by role bindings
}

// HasRole reports whether the role bindings of a user and its groups meet a
// requirement.
func (s *Set) HasRole(user string, groups []string, q RoleRequirement) bool {
	if slices.Contains(q.Roles, AnyRole) {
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
			return MissingRole(c.By, q)
		}
	}
	return nil
}

// MissingRole is the refusal of a caller who does not meet a requirement.
func MissingRole(caller string, q RoleRequirement) *Error {
	return Errorf(Forbidden, "%s may not do this: the role %s is required", caller, q)
}

// isConfined reports whether the author of a command may write to some projects
// only.
func (s *Set) isConfined(c Command) bool {
	if c.Authorization == nil {
		return c.Confined
	}
	return !s.HasRole(c.By, c.Authorization.Groups, EditAllProjects)
}

// checkRoleScope refuses changes by which a caller who may not edit all
// projects would gain power over others, even though the caller may write each
// changed object. It runs when the command is applied, because two projects may
// claim the same namespace at the same moment.
//
// Istio does not know projects: whoever may configure a namespace has power
// over everything in it. So a namespace belongs to the projects whose groups
// use it first, and only somebody who may edit all projects can let others
// share it.
func (tx *txn) checkRoleScope(by string, ops []Op) error {
	for _, c := range tx.changes() {
		if c.New == nil {
			continue
		}
		var place, message string
		switch spec := c.New.Spec.(type) {
		case *ClusterSpec:
			place, message = "/metadata/labels", checkLabelScope(c)
		case *GroupSpec:
			if c.Old == nil || c.Old.Spec.(*GroupSpec).Namespace != spec.Namespace {
				place, message = "/spec/namespace", tx.next.checkNamespaceScope(c.New, spec.Namespace)
			}
		case *IstioResourceSpec:
			place, message = "/spec/resource", tx.next.checkResourceScope(c.New, spec.Resource)
		}
		if message != "" {
			err := Errorf(Forbidden, "%s has no role that allows this", by)
			err.Violations = []field.Violation{{Field: place, Message: message}}
			return withOp(err, lastOpOn(ops, c.Path), c.Path)
		}
	}
	return nil
}

// checkLabelScope refuses changes of a cluster's labels. Groups place their
// apps, with their keys, by label, so an installer could otherwise choose what
// its cluster receives.
func checkLabelScope(c Change) string {
	var old map[string]string
	if c.Old != nil {
		old = c.Old.Metadata.Labels
	}
	if maps.Equal(old, c.New.Metadata.Labels) {
		return ""
	}
	return "decide what is placed on the cluster: only an admin may change them"
}

// checkNamespaceScope returns why a group may not use a namespace, or "".
func (s *Set) checkNamespaceScope(group *Object, namespace string) string {
	if strings.HasPrefix(namespace, "kube-") {
		return namespace + " is one of Kubernetes' own: only an admin, or an editor of all projects, may use it"
	}
	taken := namespace + " is a namespace of another project: only an admin, or an editor of all projects, may have it shared"
	for other := range s.List(KindGroup, "") {
		if other.Path.firstSegments(3) != group.Path.firstSegments(3) && s.Namespace(other.Path) == namespace {
			return taken
		}
	}
	for _, o := range s.ActiveRollouts() {
		for _, op := range o.Spec.(*RolloutSpec).Ops {
			if op.Object != nil && op.Path.firstSegments(3) != group.Path.firstSegments(3) && s.namespaceOf(op.Object) == namespace {
				return taken
			}
		}
	}
	for other := range s.List(KindIstioResource, "") { // a resource that is there already would affect the new group
		if other.Path.firstSegments(3) != group.Path.firstSegments(3) && s.ResourceNamespace(other) == namespace {
			return taken
		}
	}
	for cluster := range s.List(KindCluster, "") {
		if slices.Contains(istioNamespaces(cluster.Spec.(*ClusterSpec)), namespace) {
			return namespace + " is where Istio runs on cluster " + cluster.Path.ClusterName() + ": only an admin, or an editor of all projects, may use it"
		}
	}
	return ""
}

// namespaceOf returns the namespace that a group or an Istio resource would use if it were stored.
func (s *Set) namespaceOf(o *Object) string {
	switch spec := o.Spec.(type) {
	case *GroupSpec:
		if cloud := s.Get(o.logicalCloud()); cloud != nil {
			return cloud.Spec.(*LogicalCloudSpec).Namespace
		}
		return spec.Namespace
	case *IstioResourceSpec:
		return s.ResourceNamespace(o)
	}
	return ""
}

// istioNamespaces returns the namespaces of a cluster whose configuration
// applies to other namespaces, or whose pods serve them.
func istioNamespaces(spec *ClusterSpec) []string {
	out := []string{"istio-system"}
	if spec.Istio != nil {
		out = append(out, spec.Istio.RootNamespace)
	}
	for _, g := range spec.Gateways {
		out = append(out, g.Namespace)
	}
	return out
}

// namespacedKinds are the kinds that affect only their own namespace. Those
// with the value true do so only if they are exported to no other namespace.
var namespacedKinds = map[string]bool{
	"AuthorizationPolicy": false, "PeerAuthentication": false, "RequestAuthentication": false,
	"Sidecar": false, "EnvoyFilter": false, "ProxyConfig": false, "Telemetry": false, "WasmPlugin": false, "TrafficExtension": false,
	"WorkloadEntry": false, "WorkloadGroup": false, "NetworkPolicy": false,
	"DestinationRule": true, "ServiceEntry": true, "VirtualService": true,
}

// checkResourceScope returns why a project may not write an Istio resource, or
// "".
func (s *Set) checkResourceScope(o *Object, resource KubernetesObject) string {
	exported, known := namespacedKinds[resource.Kind]
	if !known {
		return resource.Kind + " acts on other namespaces than its own: only an admin, or an editor of all projects, may write one"
	}
	if exported && !isNamespaceLocal(resource.Spec) {
		return resource.Kind + ` acts on all namespaces unless its spec has exportTo: ["."]: only an admin, or an editor of all projects, may write one without`
	}
	for group := range s.List(KindGroup, o.Path.firstSegments(3)) {
		if s.Namespace(group.Path) == s.ResourceNamespace(o) {
			return ""
		}
	}
	return "namespace " + s.ResourceNamespace(o) + " is none of this project's groups': only an admin, or an editor of all projects, may write there"
}

// isNamespaceLocal reports whether a spec is exported only to its own
// namespace.
func isNamespaceLocal(spec json.RawMessage) bool {
	var s struct {
		ExportTo []string `json:"exportTo"`
	}
	return json.Unmarshal(spec, &s) == nil && slices.Equal(s.ExportTo, []string{"."})
}

// IsEdge reports whether a user, or one of its groups, is bound to the role edge for a cluster.
func (s *Set) IsEdge(user string, groups []string, cluster Path) bool {
	isBound := func(subject Subject) bool { return s.has(byEdge, cluster.ClusterName()+"/"+subject.key()) }
	return isBound(Subject{User: user}) || slices.ContainsFunc(groups, func(g string) bool { return isBound(Subject{Group: g}) })
}
