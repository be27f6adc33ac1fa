package affected

import (
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addGroupsInSameNamespace adds the groups that have the same namespace as an affected
// one, if its Namespace or Sidecar belongs to them before or after the change.
func (f *finder) addGroupsInSameNamespace(old, next *state.State, group intent.Path) {
	for _, at := range []*state.State{old, next} {
		o := at.Get(group)
		if o == nil {
			continue
		}
		namespace := o.GroupSpec().Namespace
		clusters := plan.GroupClusters(at, o)
		f.addSidecarGroupsOn(old, namespace, clusters)
		f.addSidecarGroupsOn(next, namespace, clusters)
		if len(clusters) > fewClusters && !sharesNamespace(old, namespace, group) && !sharesNamespace(next, namespace, group) {
			continue
		}
		if old.Get(group) == next.Get(group) { // only the labels of clusters have changed
			clusters = slices.Collect(maps.Keys(f.touched))
		}
		if f.owned[namespace] == nil {
			f.owned[namespace] = map[intent.Path]bool{}
		}
		isCompared := f.owned[namespace]
		for _, cluster := range clusters {
			if isCompared[cluster] {
				continue
			}
			isCompared[cluster] = true
			if was, is := old.NamespaceOwner(namespace, cluster), next.NamespaceOwner(namespace, cluster); was != is {
				f.add(was, is)
			}
		}
	}
}

// fewClusters is the number of clusters up to which it is cheaper to look at each than to compare whole lists.
const fewClusters = 16

// sharesNamespace reports whether another group has a namespace, too.
func sharesNamespace(st *state.State, namespace string, group intent.Path) bool {
	for other := range st.GroupsWithNamespace(namespace) {
		if other.Path != group {
			return true
		}
	}
	return false
}

// addSidecarGroupsOn adds the groups to which a namespace's Sidecars on some clusters may belong.
func (f *finder) addSidecarGroupsOn(st *state.State, namespace string, clusters []intent.Path) {
	if len(clusters) <= fewClusters {
		for _, cluster := range clusters {
			if g := st.SidecarScopeGroup(namespace, cluster); g != nil {
				f.units[g.Path] = true
			}
		}
		return
	}
	for g := range st.SidecarScopeGroups(namespace) {
		if !f.units[g.Path] && state.HaveCommonCluster(clusters, plan.GroupClusters(st, g)) {
			f.units[g.Path] = true
		}
	}
}

// addSidecarGroups adds the groups whose Sidecars have hosts of an affected unit. Groups whose
// own change affects a Sidecar are found by [finder.addGroupsInSameNamespace].
func (f *finder) addSidecarGroups(states ...*state.State) {
	for st, o := range f.foundIn(states) {
		f.addSidecarGroupsFor(st, o)
	}
}

func (f *finder) addSidecarGroupsFor(st *state.State, unit *intent.Object) {
	add := func(namespace string, clusters func() []intent.Path) {
		if st.HasSidecarScope(namespace) { // saves the list of clusters, because most namespaces have no Sidecar
			f.addSidecarGroupsOn(st, namespace, clusters())
		}
	}
	switch spec := unit.Spec.(type) {
	case *intent.ServiceSpec:
		add(st.Namespace(unit.Path), func() []intent.Path { return st.ClustersOfApp(unit.Path.Group(), spec.App) }) // for its peers
		for client := range st.List(intent.KindClient, unit.Path) {
			for _, namespace := range st.ClientNamespaces(client) {
				add(namespace, func() []intent.Path { return st.ClientClusters(client) })
			}
		}
	case *intent.ExternalServiceSpec:
		add(st.Namespace(unit.Path), func() []intent.Path { return plan.UnitClusters(st, unit) })
	case *intent.IstioResourceSpec:
		if t := resource.Types[resource.ServiceEntry]; spec.Resource.Group() == t.Group && spec.Resource.Kind == t.Kind {
			add(st.ResourceNamespace(unit), func() []intent.Path { return plan.UnitClusters(st, unit) })
		}
	}
}
