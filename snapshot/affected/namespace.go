package affected

import (
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addGroupsInSameNamespace adds the groups that share the affected group's namespace, if they own the Namespace
// or Sidecar object before or after the change.
func (f *finder) addGroupsInSameNamespace(old, next *state.State, group intent.Path) {
	for _, st := range []*state.State{old, next} {
		o := st.Get(group)
		if o == nil {
			continue
		}
		namespace := o.GroupSpec().Namespace
		clusters := plan.GroupClusters(st, o)
		f.addSidecarGroupsOn(old, namespace, clusters)
		f.addSidecarGroupsOn(next, namespace, clusters)

		if len(clusters) > fewClusters {
			isShared := sharesNamespace(old, namespace, group) || sharesNamespace(next, namespace, group)
			if !isShared {
				continue
			}
		}

		if old.Get(group) == next.Get(group) { // only cluster labels have changed
			clusters = slices.Collect(maps.Keys(f.touched))
		}
		if f.comparedOwners[namespace] == nil {
			f.comparedOwners[namespace] = map[intent.Path]bool{}
		}
		isCompared := f.comparedOwners[namespace]
		for _, cluster := range clusters {
			if isCompared[cluster] {
				continue
			}
			isCompared[cluster] = true
			before, after := topology.NamespaceOwner(old, namespace, cluster), topology.NamespaceOwner(next, namespace, cluster)
			if before != after {
				f.add(before, after)
			}
		}
	}
}

// fewClusters is the largest number of clusters for which checking each cluster is cheaper than comparing whole
// lists.
const fewClusters = 16

// sharesNamespace reports whether any group other than group uses namespace.
func sharesNamespace(st *state.State, namespace string, group intent.Path) bool {
	for other := range topology.GroupsWithNamespace(st, namespace) {
		if other.Path != group {
			return true
		}
	}
	return false
}

// addSidecarGroupsOn adds the groups that may own the namespace's Sidecar on any of the given clusters.
func (f *finder) addSidecarGroupsOn(st *state.State, namespace string, clusters []intent.Path) {
	if len(clusters) <= fewClusters {
		for _, cluster := range clusters {
			if g := topology.SidecarScopeGroup(st, namespace, cluster); g != nil {
				f.units[g.Path] = true
			}
		}
		return
	}
	for g := range topology.SidecarScopeGroups(st, namespace) {
		if !f.units[g.Path] && state.HaveCommonCluster(clusters, plan.GroupClusters(st, g)) {
			f.units[g.Path] = true
		}
	}
}

// addSidecarGroups adds the groups whose Sidecars list an affected unit's hosts. If a change to the group
// itself affects a Sidecar, [finder.addGroupsInSameNamespace] finds the group.
func (f *finder) addSidecarGroups(old, next *state.State) {
	type projectIn struct {
		state   *state.State
		project intent.Path
	}
	servers := map[projectIn][][]intent.Path{} // of the open and audited services whose hosts may change
	for st, o := range f.foundIn([]*state.State{old, next}) {
		f.addSidecarGroupsFor(st, o)

		isOpen := o.Kind() == intent.KindService && !intent.RestrictsCallers(o)
		if isOpen && topology.UsesSidecarScope(st) && (len(f.touched) > 0 || !plan.KeepsOpenHosts(old, next, o.Path)) {
			key := projectIn{st, o.Path.Project()}
			servers[key] = append(servers[key], topology.ServerClusters(st, o))
		}
	}

	for key, lists := range servers {
		clusters := state.UniteClusters(lists...)
		for _, namespace := range topology.ScopedNamespacesOf(key.state, key.project) {
			f.addSidecarGroupsOn(key.state, namespace, clusters)
		}
	}
}

func (f *finder) addSidecarGroupsFor(st *state.State, unit *intent.Object) {
	add := func(namespace string, clusters func() []intent.Path) {
		if topology.HasSidecarScope(st, namespace) { // avoids listing the clusters, since most namespaces have no Sidecar
			f.addSidecarGroupsOn(st, namespace, clusters())
		}
	}
	switch spec := unit.Spec.(type) {
	case *v1.ServiceSpec:
		// The service's pods may call each other.
		add(st.Namespace(unit.Path), func() []intent.Path { return topology.ClustersOfApp(st, unit.Path.Group(), spec.App) })
		for client := range st.List(intent.KindClient, unit.Path) {
			for _, namespace := range st.ClientNamespaces(client) {
				add(namespace, func() []intent.Path { return topology.ClientClusters(st, client) })
			}
		}
	case *v1.ExternalServiceSpec:
		add(st.Namespace(unit.Path), func() []intent.Path { return plan.UnitClusters(st, unit) })
	case *intent.IstioResourceSpec:
		if t := resource.Types[resource.ServiceEntry]; spec.Resource.Group() == t.Group && spec.Resource.Kind == t.Kind {
			add(st.ResourceNamespace(unit), func() []intent.Path { return plan.UnitClusters(st, unit) })
		}
	}
}
