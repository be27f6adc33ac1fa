package admission

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// validateTwins rejects a change of a cluster record that makes the agent remove the twin of its CA while the cluster has ambient pods,
// all of whose calls would fail. See docs/design/mesh-ca.md#twins-for-ztunnel.
func validateTwins(d *diff.Diff, canRead func(intent.Path) bool) error {
	for _, c := range d.Changes {
		if c.Path.Kind() != intent.KindCluster || c.Old == nil || c.New == nil {
			continue
		}
		before, after := c.Old.ClusterSpec(), c.New.ClusterSpec()
		if !before.DataPlane.HasZtunnel() || after.DataPlane.HasZtunnel() || after.MeshCA != v1.CAFromHub {
			continue
		}

		// Under a record that is mixed, an app that inherits that value may already have sidecars again.
		isAmbient := func(plane v1.DataPlane) bool { return plane == v1.Ambient }
		var names []string
		for _, app := range slices.Concat(
			appsOn(d.Old.ForCluster(c.Path), c.Old, isAmbient),
			appsOn(d.New.ForCluster(c.Path), c.New, v1.DataPlane.HasZtunnel),
		) {
			names = append(names, app.describe(canRead))
		}
		if slices.Sort(names); len(names) > 0 {
			return intent.Errorf(intent.Invalid,
				"cluster %s must keep dataPlane mixed or ambient, because its ambient pods could no longer use the CA from the hub: first move these apps back to sidecars, as `meshwright help tasks/ambient#migrate` describes:\n  %s",
				c.Path.ShortClusterName(), strings.Join(slices.Compact(names), "\n  "))
		}
	}
	return nil
}

// appsOn returns the apps on a cluster whose data plane matches.
func appsOn(st *state.State, cluster *intent.Object, matches func(v1.DataPlane) bool) (apps []placedApp) {
	for o := range topology.SelectingCluster(st, cluster.Path) {
		group, ok := o.Spec.(*intent.GroupSpec)
		if !ok {
			continue
		}
		for i, p := range group.Placements {
			if matches(topology.PlacementPlane(group, i, cluster)) && st.Includes(p.ClusterSelector(), cluster) {
				apps = append(apps, placedApp{o.Path, p.App, cluster.Path})
			}
		}
	}
	return apps
}
