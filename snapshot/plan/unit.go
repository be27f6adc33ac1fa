package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
)

// UnitKinds are the kinds of intents for which objects are generated: an inbound
// together with everything below it, an outbound, an Istio resource, and a group,
// which has the objects that its namespace needs once. The result of an external generator
// and a retention are treated like intents. After a change, units or their [Parts] are generated again.
var UnitKinds = []intent.Kind{intent.KindGroup, intent.KindInbound, intent.KindOutbound, intent.KindIstioResource, intent.KindGeneratorResult, intent.KindRetention}

// UnitClusters lists the clusters that get objects of a unit, in path order. Callers must not modify the list.
func UnitClusters(set *state.Set, unit *intent.Object) []intent.Path {
	switch spec := unit.Spec.(type) {
	case *intent.GroupSpec:
		return GroupClusters(set, unit)
	case *intent.OutboundSpec:
		return set.OutboundClusters(unit)
	case *intent.IstioResourceSpec:
		return set.SelectClusters(spec.Clusters)
	case *intent.GeneratorResultSpec:
		return []intent.Path{unit.Path.ResultCluster()}
	case *intent.RetentionSpec:
		return set.FormerServers(spec)
	}
	lists := [][]intent.Path{set.ServerClusters(unit)}
	for _, in := range set.InboundsOfService(unit) {
		for client := range set.List(intent.KindClient, in.Path) {
			lists = append(lists, set.ClientClusters(client))
		}
	}
	return state.UniteClusters(lists...)
}

// GroupClusters lists the clusters on which a group's apps run, in path order.
func GroupClusters(set *state.Set, group *intent.Object) []intent.Path {
	var lists [][]intent.Path
	for _, p := range group.Spec.(*intent.GroupSpec).Placements {
		lists = append(lists, set.SelectClusters(p.Choice()))
	}
	return state.UniteClusters(lists...)
}

// Concerns reports whether a cluster is among the [UnitClusters], without listing them.
func Concerns(set *state.Set, unit, cluster *intent.Object) bool {
	if cluster == nil {
		return false
	}
	switch spec := unit.Spec.(type) {
	case *intent.GroupSpec:
		return slices.ContainsFunc(spec.Placements, func(p intent.Placement) bool { return p.Choice().Includes(cluster) })
	case *intent.IstioResourceSpec:
		return spec.Clusters.Includes(cluster)
	case *intent.RetentionSpec:
		return slices.Contains(set.FormerServers(spec), cluster.Path)
	case *intent.OutboundSpec:
		return set.IsAppOnCluster(unit.Path.Group(), spec.App, cluster)
	case *intent.InboundSpec:
		for _, in := range set.InboundsOfService(unit) {
			for c := range set.List(intent.KindClient, in.Path) {
				if set.IsAppOnCluster(intent.ClientGroup(c), c.Spec.(*intent.ClientSpec).App, cluster) {
					return true
				}
			}
		}
		return set.IsAppOnCluster(unit.Path.Group(), spec.App, cluster)
	}
	return unit.Path.ResultCluster() == cluster.Path
}

// ClusterUnits lists the units that have objects on a cluster, in path order. It is the
// reverse of [UnitClusters]. Its cost depends on the apps on the cluster, not on the
// size of the Set.
func ClusterUnits(set *state.Set, cluster intent.Path) []intent.Path {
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
	for p := range set.RetentionsWithServer(cluster) {
		if Concerns(set, set.Get(p), record) {
			units = append(units, p)
		}
	}
	return sorted.Unique(units)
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

// UnitsOfIntent lists the units whose objects on a cluster belong to an intent or to
// anything below it.
func UnitsOfIntent(set *state.Set, cluster, of intent.Path) []intent.Path {
	var units []intent.Path
	for _, unit := range unitsWithObjectsOf(set, of) {
		if Concerns(set, unit, set.Get(cluster)) {
			units = append(units, unit.Path, OwnerOf(set, unit, set.Get(cluster)))
		}
	}
	return sorted.Unique(units)
}

// ClustersOf lists the clusters that get objects of an intent or of anything below it,
// in path order.
func ClustersOf(set *state.Set, p intent.Path) []intent.Path {
	var clusters []intent.Path
	for _, unit := range unitsWithObjectsOf(set, p) {
		clusters = append(clusters, UnitClusters(set, unit)...)
	}
	return sorted.Unique(clusters)
}

// unitsWithObjectsOf returns the [UnitsAt] a path and their retentions, which have their policies on former servers.
func unitsWithObjectsOf(set *state.Set, p intent.Path) []*intent.Object {
	units := UnitsAt(set, p)
	for _, unit := range units {
		if unit.Kind() == intent.KindInbound {
			units = append(units, set.Retentions(unit)...)
		}
	}
	return units
}

// UnitOf returns the inbound that p is or is below, else p itself.
func UnitOf(p intent.Path) intent.Path {
	if in := p.Inbound(); in != "" {
		return in
	}
	return p
}

// UnitsAt lists the units that p is, is below, or contains.
func UnitsAt(set *state.Set, p intent.Path) []*intent.Object {
	var units []*intent.Object
	if o := set.Get(UnitOf(p)); o != nil && slices.Contains(UnitKinds, o.Kind()) {
		units = append(units, o)
	}
	if p.Inbound() != "" || p.Group() == "" && p.Kind() != intent.KindGenerator && (p == "" || p != p.Project()) {
		return units
	}
	for _, kind := range UnitKinds {
		units = slices.AppendSeq(units, set.List(kind, p))
	}
	return units
}

// OwnerOf returns the unit that generates the objects which a unit shares with others on a
// cluster. Outbounds with the same host share objects, and so do inbounds of the same
// service. The first of them generates these objects. Every other unit is its own owner.
func OwnerOf(set *state.Set, unit, cluster *intent.Object) intent.Path {
	switch unit.Spec.(type) {
	case *intent.OutboundSpec:
		return newExternalService(set, unit, cluster).Outbounds[0].Path
	case *intent.InboundSpec:
		return set.InboundsOfService(unit)[0].Path
	}
	return unit.Path
}
