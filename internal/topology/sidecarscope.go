package topology

import (
	"iter"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
)

// findCompetingSidecarScopes finds the groups that generate a namespace-wide Sidecar, if the Istio resource is
// also a namespace-wide Sidecar. Istio's behavior is undefined if there are two.
func (f *conflictFinder) findCompetingSidecarScopes() {
	if !state.IsNamespaceSidecar(&f.own.IstioResourceSpec().Resource) {
		return
	}
	namespace := f.state.ResourceNamespace(f.own)
	for group := range SidecarScopeGroups(f.state, namespace) {
		f.compare(WholeIntent, group, func(v *field.Violations, cluster string) {
			v.In("resource").In("spec").Add(
				"a Sidecar without a workloadSelector is already generated for namespace %s on cluster %s by %s, which sets sidecarScope: add a workloadSelector to this Sidecar, or remove sidecarScope from the group",
				namespace, cluster, document.Mention(group.Path))
		})
	}
}

// findCompetingSidecars is the reverse of findCompetingSidecarScopes.
func (f *conflictFinder) findCompetingSidecars() {
	for other := range CompetingSidecars(f.state, f.own) {
		f.compare(SidecarScopePart, other, func(v *field.Violations, cluster string) {
			if state.IsNamespaceSidecar(&other.IstioResourceSpec().Resource) {
				v.In("sidecarScope").Add("%s already has a Sidecar for the namespace on cluster %s", document.Mention(other.Path), cluster)
			}
		})
	}
}

// CompetingSidecars yields the Istio resources that may conflict with the
// Sidecar of a group.
func CompetingSidecars(s *state.State, group *intent.Object) iter.Seq[*intent.Object] {
	spec := group.GroupSpec()
	if !spec.SidecarScope {
		return func(func(*intent.Object) bool) {}
	}
	return ResourcesIn(s, state.NetworkingAPI, "Sidecar", spec.Namespace)
}
