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
func (f *finder) addGroupsInSameNamespace(old, next *state.Set, group intent.Path) {
	for _, at := range []*state.Set{old, next} {
		o := at.Get(group)
		if o == nil {
			continue
		}
		namespace := o.Spec.(*intent.GroupSpec).Namespace
		for _, cluster := range plan.GroupClusters(at, o) {
			was, is := namespaceOwner(old, namespace, cluster), namespaceOwner(next, namespace, cluster)
			if was != is {
				f.add(was, is)
			}
			f.addSidecarGroup(old, namespace, cluster)
			f.addSidecarGroup(next, namespace, cluster)
		}
	}
}

// namespaceOwner returns the group to which a Namespace on a cluster belongs, or "".
func namespaceOwner(set *state.Set, namespace string, cluster intent.Path) intent.Path {
	for _, g := range set.GroupsInNamespace(namespace, cluster) {
		return g.Path
	}
	return ""
}

// addSidecarGroup adds the group to which a namespace's Sidecar on a cluster belongs.
func (f *finder) addSidecarGroup(set *state.Set, namespace string, cluster intent.Path) {
	if g := set.SidecarScopeGroup(namespace, cluster); g != nil {
		f.units[g.Path] = true
	}
}

// addSidecarGroups adds the groups whose Sidecars have hosts of an affected unit. Groups whose
// own change affects a Sidecar are found by [finder.addGroupsInSameNamespace].
func (f *finder) addSidecarGroups(sets ...*state.Set) {
	for _, unit := range slices.Collect(maps.Keys(f.units)) {
		for _, set := range sets {
			if o := set.Get(unit); o != nil {
				f.addSidecarGroupsFor(set, o)
			}
		}
	}
}

func (f *finder) addSidecarGroupsFor(set *state.Set, unit *intent.Object) {
	add := func(namespace string, clusters func() []intent.Path) {
		if !set.HasSidecarScope(namespace) {
			return // saves the list of clusters, because most namespaces have no Sidecar
		}
		for _, cluster := range clusters() {
			f.addSidecarGroup(set, namespace, cluster)
		}
	}
	switch spec := unit.Spec.(type) {
	case *intent.InboundSpec:
		for client := range set.List(intent.KindClient, unit.Path) {
			for _, namespace := range set.ClientNamespaces(client) {
				add(namespace, func() []intent.Path { return set.ClientClusters(client) })
			}
		}
	case *intent.OutboundSpec:
		add(set.Namespace(unit.Path), func() []intent.Path { return plan.UnitClusters(set, unit) })
	case *intent.IstioResourceSpec:
		if t := resource.Types[resource.ServiceEntry]; spec.Resource.Group() == t.Group && spec.Resource.Kind == t.Kind {
			add(set.ResourceNamespace(unit), func() []intent.Path { return plan.UnitClusters(set, unit) })
		}
	}
}
