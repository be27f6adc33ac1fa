package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// UnitKinds lists the kinds of intents for which objects are generated: a service with all its child intents,
// an external service, an IstioResource, and a group, which owns the objects that are generated once per
// namespace. External generator results and draining routes are treated like intents. After a change, the
// affected units or their [Parts] are regenerated.
var UnitKinds = []intent.Kind{
	intent.KindGroup, intent.KindService, intent.KindExternalService, intent.KindIstioResource, intent.KindGeneratorResult,
	intent.KindDrainingRoute,
}

// UnitClusters returns the clusters that receive objects from unit, in path order. Callers must not modify the
// result.
func UnitClusters(st *state.State, unit *intent.Object) []intent.Path {
	switch spec := unit.Spec.(type) {
	case *intent.GroupSpec:
		return GroupClusters(st, unit)
	case *v1.ExternalServiceSpec:
		return topology.ExternalServiceClusters(st, unit)
	case *intent.IstioResourceSpec:
		return st.SelectClusters(spec.Clusters)
	case *v1.GeneratorResultSpec:
		return []intent.Path{unit.Path.ResultCluster()}
	case *intent.DrainingRouteSpec:
		return topology.FormerServers(st, spec)
	}
	return topology.ServiceClusters(st, unit)
}

// GroupClusters lists the clusters on which a group's apps run, in path order.
func GroupClusters(st *state.State, group *intent.Object) []intent.Path {
	var lists [][]intent.Path
	for _, p := range group.GroupSpec().Placements {
		lists = append(lists, st.SelectClusters(p.ClusterSelector()))
	}
	return state.UniteClusters(lists...)
}

// Concerns reports whether cluster is one of unit's [UnitClusters], without listing them.
func Concerns(st *state.State, unit, cluster *intent.Object) bool {
	if cluster == nil {
		return false
	}
	switch spec := unit.Spec.(type) {
	case *intent.GroupSpec:
		return slices.ContainsFunc(spec.Placements, func(p intent.Placement) bool { return p.ClusterSelector().Includes(cluster) })
	case *intent.IstioResourceSpec:
		return spec.Clusters.Includes(cluster)
	case *intent.DrainingRouteSpec:
		return slices.Contains(topology.FormerServers(st, spec), cluster.Path)
	case *v1.ExternalServiceSpec:
		return topology.IsAppOnCluster(st, unit.Path.Group(), spec.App, cluster)
	case *v1.ServiceSpec:
		isCalled := func(in *intent.Object) bool { return len(topology.ClientsOn(st, in.Path, cluster)) > 0 }
		return topology.IsAppOnCluster(st, unit.Path.Group(), spec.App, cluster) ||
			slices.ContainsFunc(topology.IntentsOfService(st, unit), isCalled)
	}
	return unit.Path.ResultCluster() == cluster.Path
}

// ClusterUnits returns the units that have objects on cluster, in path order. It is the inverse of
// [UnitClusters]. Its cost depends on the number of apps on the cluster, not on the size of the State.
func ClusterUnits(st *state.State, cluster intent.Path) []intent.Path {
	record := st.Get(cluster)
	if record == nil {
		return nil
	}
	var units []intent.Path
	var groups []*intent.Object
	here := map[intent.Path]map[string]bool{} // apps, by group
	for o := range topology.SelectingCluster(st, cluster) {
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
		return here[intent.ClientGroup(client)][client.ClientSpec().App]
	}
	called := map[intent.Path]bool{} // services with clients here
	for _, g := range groups {
		for o := range st.List(intent.KindService, g.Path) {
			if here[g.Path][o.ServiceSpec().App] {
				units = append(units, o.Path)
			}
		}
		for o := range st.List(intent.KindExternalService, g.Path) {
			if here[g.Path][o.ExternalServiceSpec().App] {
				units = append(units, o.Path)
			}
		}
		for o := range st.List(intent.KindClient, g.Path) {
			if calls(o) {
				called[o.Path.Service()] = true
			}
		}
		for p := range st.CrossGroupClients(g.Path) {
			if calls(st.Get(p)) {
				called[p.Service()] = true
			}
		}
	}
	for in := range called {
		for _, o := range topology.IntentsOfService(st, st.Get(in)) {
			units = append(units, o.Path)
		}
	}
	for o := range topology.GeneratorResults(st, cluster) {
		units = append(units, o.Path)
	}
	for p := range topology.DrainingRoutesWithServer(st, cluster) {
		if Concerns(st, st.Get(p), record) {
			units = append(units, p)
		}
	}
	return sorted.Unique(units)
}

// appsOn returns the apps of a group that are placed on a cluster.
func appsOn(group *intent.GroupSpec, cluster *intent.Object) map[string]bool {
	apps := map[string]bool{}
	for _, p := range group.Placements {
		if p.ClusterSelector().Includes(cluster) {
			apps[p.App] = true
		}
	}
	return apps
}

// UnitsOfIntent returns the units that generate objects on cluster for the intent at the given path or its
// descendants.
func UnitsOfIntent(st *state.State, cluster, of intent.Path) []intent.Path {
	var units []intent.Path
	for _, unit := range unitsWithObjectsOf(st, of) {
		if Concerns(st, unit, st.Get(cluster)) {
			units = append(units, unit.Path, OwnerOf(st, unit, st.Get(cluster)))
		}
	}
	return sorted.Unique(units)
}

// ClustersOf returns the clusters that receive objects from the intent at p or its descendants, in path order.
func ClustersOf(st *state.State, p intent.Path) []intent.Path {
	var lists [][]intent.Path
	for _, unit := range unitsWithObjectsOf(st, p) {
		lists = append(lists, UnitClusters(st, unit))
	}
	return slices.Clone(state.UniteClusters(lists...))
}

// unitsWithObjectsOf returns the [UnitsAt] p, plus their draining routes, which generate the services' policies
// on the clusters that used to run them.
func unitsWithObjectsOf(st *state.State, p intent.Path) []*intent.Object {
	units := UnitsAt(st, p)
	for _, unit := range units {
		if unit.Kind() == intent.KindService {
			units = append(units, topology.DrainingRoutes(st, unit)...)
		}
	}
	return units
}

// UnitsAt returns the units that are at p, contain p, or are below p.
func UnitsAt(st *state.State, p intent.Path) []*intent.Object {
	var units []*intent.Object
	if o := st.Get(p.Document()); o != nil && slices.Contains(UnitKinds, o.Kind()) {
		units = append(units, o)
	}
	isProject := p != "" && p == p.Project()
	canContainUnits := p.Group() != "" || p.Kind() == intent.KindGenerator || isProject
	if p.Service() != "" || !canContainUnits {
		return units
	}
	for _, kind := range UnitKinds {
		units = slices.AppendSeq(units, st.List(kind, p))
	}
	return units
}

// OwnerOf returns the unit that generates the objects that unit shares with other units on cluster. External
// services with the same host share objects, as do intents for the same service, and the first of them
// generates those objects. Any other unit is its own owner.
func OwnerOf(st *state.State, unit, cluster *intent.Object) intent.Path {
	switch unit.Spec.(type) {
	case *v1.ExternalServiceSpec:
		return newExternalService(st, unit, cluster).Calls[0].Path
	case *v1.ServiceSpec:
		return topology.IntentsOfService(st, unit)[0].Path
	}
	return unit.Path
}
