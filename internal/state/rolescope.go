package state

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// isConfined reports whether the author of a command may write to some projects
// only.
func (s *Set) isConfined(c Command) bool {
	if c.Authorization == nil {
		return c.Confined
	}
	return !s.HasRole(c.By, c.Authorization.Groups, intent.EditAllProjects)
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
func (tx *txn) checkRoleScope(by string, ops []intent.Op) error {
	for _, c := range tx.changes() {
		if c.New == nil {
			continue
		}
		var place, message string
		switch spec := c.New.Spec.(type) {
		case *intent.GroupSpec:
			if c.Old == nil || c.Old.Spec.(*intent.GroupSpec).Namespace != spec.Namespace {
				place, message = "/spec/namespace", tx.next.checkNamespaceScope(c.New, spec.Namespace)
			}
		case *intent.IstioResourceSpec:
			place, message = "/spec/resource", tx.next.checkResourceScope(c.New, spec.Resource)
		}
		if message != "" {
			err := intent.Errorf(intent.Forbidden, "%s has no role that allows this", by)
			err.Violations = []field.Violation{{Field: place, Message: message}}
			return withOp(err, lastOpOn(ops, c.Path), c.Path)
		}
	}
	return nil
}

// checkNamespaceScope returns why a group may not use a namespace, or "".
func (s *Set) checkNamespaceScope(group *intent.Object, namespace string) string {
	if strings.HasPrefix(namespace, "kube-") {
		return namespace + " is one of Kubernetes' own: only an admin, or an editor of all projects, may use it"
	}
	taken := namespace + " is a namespace of another project: only an admin, or an editor of all projects, may have it shared"
	for other := range s.List(intent.KindGroup, "") {
		if other.Path.Project() != group.Path.Project() && s.Namespace(other.Path) == namespace {
			return taken
		}
	}
	for _, o := range s.ActiveRollouts() {
		for _, op := range o.Spec.(*intent.RolloutSpec).Ops {
			if op.Object != nil && op.Path.Project() != group.Path.Project() && s.namespaceOf(op.Object) == namespace {
				return taken
			}
		}
	}
	for other := range s.List(intent.KindIstioResource, "") { // a resource that is there already would affect the new group
		if other.Path.Project() != group.Path.Project() && s.ResourceNamespace(other) == namespace {
			return taken
		}
	}
	for cluster := range s.List(intent.KindCluster, "") {
		if slices.Contains(istioNamespaces(cluster.Spec.(*intent.ClusterSpec)), namespace) {
			return namespace + " is where Istio runs on cluster " + cluster.Path.ClusterName() + ": only an admin, or an editor of all projects, may use it"
		}
	}
	return ""
}

// namespaceOf returns the namespace that a group or an Istio resource would use if it were stored.
func (s *Set) namespaceOf(o *intent.Object) string {
	switch spec := o.Spec.(type) {
	case *intent.GroupSpec:
		if cloud := s.Get(logicalCloudOf(o)); cloud != nil {
			return cloud.Spec.(*intent.LogicalCloudSpec).Namespace
		}
		return spec.Namespace
	case *intent.IstioResourceSpec:
		return s.ResourceNamespace(o)
	}
	return ""
}

// istioNamespaces returns the namespaces of a cluster whose configuration
// applies to other namespaces, or whose pods serve them.
func istioNamespaces(spec *intent.ClusterSpec) []string {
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
func (s *Set) checkResourceScope(o *intent.Object, resource intent.KubernetesObject) string {
	exported, known := namespacedKinds[resource.Kind]
	if !known {
		return resource.Kind + " acts on other namespaces than its own: only an admin, or an editor of all projects, may write one"
	}
	if exported && !isNamespaceLocal(resource.Spec) {
		return resource.Kind + ` acts on all namespaces unless its spec has exportTo: ["."]: only an admin, or an editor of all projects, may write one without`
	}
	for group := range s.List(intent.KindGroup, o.Path.Project()) {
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
