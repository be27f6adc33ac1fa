package rollout

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// CheckFirstCanary rejects steps that would send the most calls to a new version from the clusters that they hold back. Unless
// a route picks a version for all of a service's calls, these go to any pod behind its Kubernetes Service.
func CheckFirstCanary(d *diff.Diff, steps []waves.Step) error {
	for _, unit := range d.Units() {
		before, after := d.Old.Get(unit), d.New.Get(unit)
		if unit.Kind() != intent.KindService || before == nil || after == nil || routesAllCallsToVersions(d.Old, before) {
			continue
		}
		versions := routedVersions(d.New, after)
		if versions.Len() < 2 || routedVersions(d.Old, before).IsSuperset(versions) {
			continue
		}
		isHeld := func(cluster intent.Path) bool {
			return slices.ContainsFunc(steps[1:], func(s waves.Step) bool { return s.Has(cluster.ClusterName()) })
		}
		held := slices.DeleteFunc(callingClusters(d.Old, before), func(cluster intent.Path) bool { return !isHeld(cluster) })
		if len(held) > 0 {
			return intent.Errorf(intent.Invalid,
				"%s has no route that sends all calls to its current version, so the callers that the rollout holds back (%s) would reach the new version's pods without a limit: first apply a route without match whose split has only the current version, and run `meshwright wait %[1]s`; then deploy the new version, and roll out this change",
				document.Name(unit), topology.DescribeClusterNames(d.Old, intent.ClusterNames(held)))
		}
	}
	return nil
}

func routesAllCallsToVersions(st *state.State, service *intent.Object) bool {
	route := topology.CatchAllRoute(st, topology.IntentsOfService(st, service))
	if route == nil {
		return false
	}
	split := route.RouteSpec().Split
	return len(split) > 0 && !slices.ContainsFunc(split, func(s v1.Split) bool { return s.Version == nil })
}

// routedVersions returns the labels of the versions to which a service's routes send or mirror calls.
func routedVersions(st *state.State, service *intent.Object) sets.Set[string] {
	versions := sets.New[string]()
	for route := range topology.RulesOfService(st, service) {
		spec := route.RouteSpec()
		for _, s := range spec.Split {
			if s.Version != nil {
				versions.Insert(intent.FormatLabels(s.Version.Labels))
			}
		}
		if m := spec.Mirror; m != nil && m.Version != nil {
			versions.Insert(intent.FormatLabels(m.Version.Labels))
		}
	}
	return versions
}

// callingClusters returns the clusters of a service's clients, and its own clusters if callers there need not be clients.
func callingClusters(st *state.State, service *intent.Object) []intent.Path {
	var lists [][]intent.Path
	for _, in := range topology.IntentsOfService(st, service) {
		if in.ServiceSpec().IsExposed() || !intent.RestrictsCallers(in) {
			lists = append(lists, topology.ServerClusters(st, in))
		}
		for client := range st.List(intent.KindClient, in.Path) {
			lists = append(lists, topology.ClientClusters(st, client))
		}
	}
	return slices.Clone(state.UniteClusters(lists...))
}
