package generate

import (
	"maps"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// ClusterUnits lists the units that have objects on a cluster, in path order. It is the
// reverse of [UnitClusters]. Its cost depends on what runs on the cluster, not on the
// size of the Set.
func ClusterUnits(set *intent.Set, cluster intent.Path) []intent.Path {
	record := set.Get(cluster)
	if record == nil {
		return nil
	}
	var units []intent.Path
	var groups []*intent.Object
	here := map[intent.Path]map[string]bool{} // apps, by group
	for o := range set.SelectingCluster(cluster) {
		switch spec := o.Spec.(type) {
		case *intent.IstioResourceSpec:
			units = append(units, o.Path)
		case *intent.GroupSpec:
			if here[o.Path] == nil {
				here[o.Path] = appsOn(spec, record)
				groups = append(groups, o)
				units = append(units, o.Path)
			}
		}
	}
	calls := func(client *intent.Object) bool {
		return here[intent.ClientGroup(client)][client.Spec.(*intent.ClientSpec).App]
	}
	called := map[intent.Path]bool{} // inbounds with clients here
	for _, g := range groups {
		for o := range set.List(intent.KindInbound, g.Path) {
			if here[g.Path][o.Spec.(*intent.InboundSpec).App] {
				units = append(units, o.Path)
			}
		}
		for o := range set.List(intent.KindOutbound, g.Path) {
			if here[g.Path][o.Spec.(*intent.OutboundSpec).App] {
				units = append(units, o.Path)
			}
		}
		for o := range set.List(intent.KindClient, g.Path) {
			if calls(o) {
				called[o.Path.Inbound()] = true
			}
		}
		for p := range set.CrossGroupClients(g.Path) {
			if calls(set.Get(p)) {
				called[p.Inbound()] = true
			}
		}
	}
	for in := range called {
		for _, o := range set.InboundsOfService(set.Get(in)) {
			units = append(units, o.Path)
		}
	}
	for o := range set.GeneratorResults(cluster) {
		units = append(units, o.Path)
	}
	return sortedUnique(units)
}

// UnitsOfIntent lists the units whose objects on a cluster belong to an intent or to
// anything below it.
func UnitsOfIntent(set *intent.Set, cluster, of intent.Path) []intent.Path {
	var units []intent.Path
	for _, unit := range unitsAt(set, of) {
		if concerns(set, unit, set.Get(cluster)) {
			units = append(units, unit.Path, OwnerOf(set, unit, set.Get(cluster)))
		}
	}
	return sortedUnique(units)
}

// ClustersOf lists the clusters that get objects of an intent or of anything below it,
// in path order.
func ClustersOf(set *intent.Set, p intent.Path) []intent.Path {
	var clusters []intent.Path
	for _, unit := range unitsAt(set, p) {
		clusters = append(clusters, UnitClusters(set, unit)...)
	}
	return sortedUnique(clusters)
}

// appsOn returns the apps of a group that are placed on a cluster.
func appsOn(group *intent.GroupSpec, cluster *intent.Object) map[string]bool {
	apps := map[string]bool{}
	for _, p := range group.Placements {
		if p.Choice().Includes(cluster) {
			apps[p.App] = true
		}
	}
	return apps
}

// UnitOf returns the inbound that p is or is below, else p itself.
func UnitOf(p intent.Path) intent.Path {
	if in := p.Inbound(); in != "" {
		return in
	}
	return p
}

// unitsAt lists the units that p is, is below, or contains.
func unitsAt(set *intent.Set, p intent.Path) []*intent.Object {
	var units []*intent.Object
	if o := set.Get(UnitOf(p)); o != nil && slices.Contains(unitKinds, o.Kind()) {
		units = append(units, o)
	}
	if p.Inbound() != "" || p.Group() == "" && p.Kind() != intent.KindGenerator {
		return units
	}
	for _, kind := range unitKinds {
		units = slices.AppendSeq(units, set.List(kind, p))
	}
	return units
}

// affectedUnits holds what has to be generated again after some changes.
type affectedUnits struct {
	units    map[intent.Path]bool
	clusters map[intent.Path]bool // whose records changed, so that all their units are affected
	touched  map[intent.Path]bool // clusters that were added, removed or changed
}

// findAffectedUnits finds what changes between two Sets affect. Placements can change without
// their group: by the labels of a cluster, or by another group's apps.
func findAffectedUnits(old, next *intent.Set, changes []intent.Change) affectedUnits {
	a := affectedUnits{units: map[intent.Path]bool{}, clusters: map[intent.Path]bool{}, touched: map[intent.Path]bool{}}
	for _, c := range changes {
		switch c.Path.Kind() {
		case intent.KindCluster:
			a.addCluster(old, next, c)
		case intent.KindGroup:
			if c.Old == nil || c.New == nil || !reflect.DeepEqual(c.Old.Spec, c.New.Spec) {
				a.addGroup(old, next, c.Path)
			}
		case intent.KindOutbound, intent.KindIstioResource, intent.KindGeneratorResult:
			a.units[c.Path] = true
		case intent.KindGenerator:
			a.addGenerator(next, c)
		default:
			if in := c.Path.Inbound(); in != "" {
				a.units[in] = true
			}
		}
	}
	a.addRelatedUnits(old, next)
	a.addSidecarGroups(old, next)
	return a
}

// addRelatedUnits adds the units that depend on each other: inbounds whose services have
// the same Kubernetes name, inbounds that select the same pods, and outbounds with the
// same host.
func (a *affectedUnits) addRelatedUnits(sets ...*intent.Set) {
	for _, unit := range slices.Collect(maps.Keys(a.units)) {
		for _, set := range sets {
			o := set.Get(unit)
			if o == nil {
				continue
			}
			switch o.Kind() {
			case intent.KindInbound:
				for other := range set.InboundsWithSameService(o) {
					a.units[other.Path] = true
				}
				for other := range set.InboundsWithSamePods(o) {
					a.units[other.Path] = true
				}
			case intent.KindOutbound:
				for other := range set.OutboundsWithSameHost(o) {
					a.units[other.Path] = true
				}
			}
		}
	}
}

func (a *affectedUnits) addCluster(old, next *intent.Set, c intent.Change) {
	a.touched[c.Path] = true
	var labels []map[string]string
	for _, o := range []*intent.Object{c.Old, c.New} {
		if o != nil {
			labels = append(labels, o.Metadata.Labels)
		}
	}
	if c.Old != nil && c.New != nil {
		if !reflect.DeepEqual(c.Old.Spec, c.New.Spec) || !reflect.DeepEqual(c.Old.LastGateways, c.New.LastGateways) {
			a.clusters[c.Path] = true
		}
		if maps.Equal(c.Old.Metadata.Labels, c.New.Metadata.Labels) {
			return
		}
	}
	for _, set := range []*intent.Set{old, next} {
		for o := range set.SelectingByLabel(labels...) {
			if o.Kind() == intent.KindIstioResource {
				a.units[o.Path] = true
			} else {
				a.addGroup(old, next, o.Path)
			}
		}
	}
}

// addGroup adds every unit that depends on a group's namespace or placements: the group
// itself, its intents, and the inbounds of other groups that its apps call.
func (a *affectedUnits) addGroup(old, next *intent.Set, group intent.Path) {
	a.units[group] = true
	a.addGroupsInSameNamespace(old, next, group)
	for _, set := range []*intent.Set{old, next} {
		for _, kind := range unitKinds {
			for o := range set.List(kind, group) {
				a.units[o.Path] = true
			}
		}
		for client := range set.CrossGroupClients(group) {
			a.units[client.Inbound()] = true
		}
	}
}

// addMirroringInbounds adds the inbounds that mirror calls to an affected one: their
// routes depend on whether their callers can reach it.
func (a *affectedUnits) addMirroringInbounds(sets ...*intent.Set) {
	for _, unit := range slices.Collect(maps.Keys(a.units)) {
		for _, set := range sets {
			for rule := range set.MirroredBy(unit) {
				a.units[rule.Inbound()] = true
			}
		}
	}
}

// addGenerator adds all that a generator gave if its priority changes.
func (a *affectedUnits) addGenerator(next *intent.Set, c intent.Change) {
	if c.Old == nil || c.New == nil || c.Old.Spec.(*intent.GeneratorSpec).Priority == c.New.Spec.(*intent.GeneratorSpec).Priority {
		return // its results have changes of their own
	}
	for o := range next.List(intent.KindGeneratorResult, c.Path) {
		a.units[o.Path] = true
	}
}

// addClaimingResults adds the results of external generators with objects that may belong
// to an affected unit.
func (a *affectedUnits) addClaimingResults(sets ...*intent.Set) {
	if !slices.ContainsFunc(sets, func(set *intent.Set) bool { return set.Len(intent.KindGeneratorResult) > 0 }) {
		return
	}
	for _, unit := range slices.Collect(maps.Keys(a.units)) {
		for _, set := range sets {
			if o := set.Get(unit); o != nil {
				a.add(slices.Collect(set.ResultsClaiming(o))...)
			}
		}
	}
}

// UnitsAffectedBy lists the units that changes between two Sets affect, in path order, and
// the clusters that were added, removed or changed.
func UnitsAffectedBy(old, next *intent.Set, changes []intent.Change) (units []intent.Path, touched map[intent.Path]bool) {
	a := findAffectedUnits(old, next, changes)
	for cluster := range a.clusters {
		a.add(ClusterUnits(old, cluster)...)
		a.add(ClusterUnits(next, cluster)...)
	}
	a.addMirroringInbounds(old, next)
	a.addWaypointGroups(old, next)
	a.addClaimingResults(old, next)
	return slices.Sorted(maps.Keys(a.units)), a.touched
}

// ClustersAffectedBy lists the clusters that changes between two Sets concern, even if only
// the metadata of an intent changes, in path order.
func ClustersAffectedBy(old, next *intent.Set, changes []intent.Change) []intent.Path {
	units, touched := UnitsAffectedBy(old, next, changes)
	for _, c := range changes {
		units = append(units, c.Path)
	}
	for _, unit := range sortedUnique(units) {
		for _, set := range []*intent.Set{old, next} {
			for _, cluster := range ClustersOf(set, unit) {
				touched[cluster] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(touched))
}

// ChangesOf returns the changes of all transactions. Some may be newer than the Set
// that is built, which only means that their units are generated twice.
func ChangesOf(transactions []intent.Transaction) []intent.Change {
	var out []intent.Change
	for _, t := range transactions {
		out = append(out, t.Changes...)
	}
	return out
}

// addGroupsInSameNamespace adds the groups that have the same namespace as an affected
// one, if its Namespace or Sidecar belongs to them before or after the change.
func (a *affectedUnits) addGroupsInSameNamespace(old, next *intent.Set, group intent.Path) {
	for _, at := range []*intent.Set{old, next} {
		o := at.Get(group)
		if o == nil {
			continue
		}
		namespace := o.Spec.(*intent.GroupSpec).Namespace
		for _, cluster := range groupClusters(at, o) {
			was, is := namespaceOwner(old, namespace, cluster), namespaceOwner(next, namespace, cluster)
			if was != is {
				a.add(was, is)
			}
			a.addSidecarGroup(old, namespace, cluster)
			a.addSidecarGroup(next, namespace, cluster)
		}
	}
}

// namespaceOwner returns the group to which a Namespace on a cluster belongs, or "".
func namespaceOwner(set *intent.Set, namespace string, cluster intent.Path) intent.Path {
	for _, g := range set.GroupsInNamespace(namespace, cluster) {
		return g.Path
	}
	return ""
}

func (a *affectedUnits) add(units ...intent.Path) {
	for _, unit := range units {
		if unit != "" {
			a.units[unit] = true
		}
	}
}

// addSidecarGroup adds the group to which a namespace's Sidecar on a cluster belongs.
func (a *affectedUnits) addSidecarGroup(set *intent.Set, namespace string, cluster intent.Path) {
	if g := set.SidecarScopeGroup(namespace, cluster); g != nil {
		a.units[g.Path] = true
	}
}

// addSidecarGroups adds the groups whose Sidecars have hosts of an affected unit. Groups whose
// own change affects a Sidecar are found by [affectedUnits.addGroupsInSameNamespace].
func (a *affectedUnits) addSidecarGroups(sets ...*intent.Set) {
	for _, unit := range slices.Collect(maps.Keys(a.units)) {
		for _, set := range sets {
			if o := set.Get(unit); o != nil {
				a.addSidecarGroupsFor(set, o)
			}
		}
	}
}

func (a *affectedUnits) addSidecarGroupsFor(set *intent.Set, unit *intent.Object) {
	add := func(namespace string, clusters func() []intent.Path) {
		if !set.HasSidecarScope(namespace) {
			return // saves the list of clusters, because most namespaces have no Sidecar
		}
		for _, cluster := range clusters() {
			a.addSidecarGroup(set, namespace, cluster)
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
		add(set.Namespace(unit.Path), func() []intent.Path { return UnitClusters(set, unit) })
	case *intent.IstioResourceSpec:
		if t := resource.Types[resource.ServiceEntry]; spec.Resource.Group() == t.Group && spec.Resource.Kind == t.Kind {
			add(set.ResourceNamespace(unit), func() []intent.Path { return UnitClusters(set, unit) })
		}
	}
}
