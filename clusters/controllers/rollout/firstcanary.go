package rollout

import (
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// CheckFirstCanary rejects steps that would send the most calls to a new version from the clusters that they hold back. Unless
// a route picks a version for all of a service's calls, these go to any pod behind its Kubernetes Service.
func CheckFirstCanary(d *diff.Diff, steps []waves.Step) error {
	for _, unit := range d.Units() {
		before, after := d.Old.Get(unit), d.New.Get(unit)
		if unit.Kind() != intent.KindService || before == nil || after == nil || topology.RoutesAllCallsToVersions(d.Old, before) {
			continue
		}
		versions := topology.RoutedVersions(d.New, after)
		if versions.Len() < 2 || topology.RoutedVersions(d.Old, before).IsSuperset(versions) {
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
