package state

import (
	"encoding/json"
	"iter"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// selectsWorkloads reports whether the resource has a workload selector.
func selectsWorkloads(o *v1.KubernetesObject) bool {
	var spec struct {
		WorkloadSelector *struct {
			Labels map[string]string `json:"labels"`
		} `json:"workloadSelector"`
	}
	if json.Unmarshal(o.Spec, &spec) != nil {
		return false
	}
	return spec.WorkloadSelector != nil && len(spec.WorkloadSelector.Labels) > 0
}

const networkingAPI = "networking.istio.io"

// findCompetingSidecarScopes finds the groups that generate a namespace-wide Sidecar, if the Istio resource is
// also a namespace-wide Sidecar. Istio's behavior is undefined if there are two.
func (f *conflictFinder) findCompetingSidecarScopes() {
	if !isNamespaceSidecar(&f.own.IstioResourceSpec().Resource) {
		return
	}
	namespace := f.state.ResourceNamespace(f.own)
	for group := range f.state.SidecarScopeGroups(namespace) {
		f.compare(WholeIntent, group, func(v *field.Violations, cluster string) {
			v.In("resource").In("spec").Add(
				"a Sidecar without a workloadSelector is already generated for namespace %s on cluster %s by %s, which sets sidecarScope: add a workloadSelector to this Sidecar, or remove sidecarScope from the group",
				namespace, cluster, document.Mention(group.Path))
		})
	}
}

// findCompetingSidecars is the reverse of findCompetingSidecarScopes.
func (f *conflictFinder) findCompetingSidecars() {
	for other := range f.state.CompetingSidecars(f.own) {
		f.compare(SidecarScopePart, other, func(v *field.Violations, cluster string) {
			if isNamespaceSidecar(&other.IstioResourceSpec().Resource) {
				v.In("sidecarScope").Add("%s already has a Sidecar for the namespace on cluster %s", document.Mention(other.Path), cluster)
			}
		})
	}
}

// CompetingSidecars yields the Istio resources that may conflict with the
// Sidecar of a group.
func (s *State) CompetingSidecars(group *intent.Object) iter.Seq[*intent.Object] {
	spec := group.GroupSpec()
	if !spec.SidecarScope {
		return func(func(*intent.Object) bool) {}
	}
	return s.ResourcesIn(networkingAPI, "Sidecar", spec.Namespace)
}

// isNamespaceSidecar reports whether the resource is a Sidecar for all
// workloads of its namespace.
func isNamespaceSidecar(o *v1.KubernetesObject) bool {
	return o.Group() == networkingAPI && o.Kind == "Sidecar" && !selectsWorkloads(o)
}
