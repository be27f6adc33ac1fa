package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
)

// A Group describes the objects that are generated once for a group's namespace. Several groups may share a
// namespace, and each object belongs to one of them: the Namespace to the first group with an app on the
// cluster, and the Sidecar to the first group that requests one. If that group is deleted, ownership passes to
// the next group.
type Group struct {
	Namespace     string
	OwnsNamespace bool
	IsClosed      bool          // the group has a policy that refuses the calls to undeclared pods
	SidecarScope  *SidecarScope // may be nil
	Waypoint      string        // the name of the group's waypoint, if it needs one
}

func planGroup(st *state.State, group, cluster *intent.Object, out *report) *Group {
	g := &Group{Namespace: group.GroupSpec().Namespace}
	g.OwnsNamespace = topology.NamespaceOwner(st, g.Namespace, cluster.Path) == group.Path
	if obstacle := ClosingObstacle(st, group, cluster); obstacle != "" {
		out.problem(warning.NamespaceNotClosed, group.Path,
			"namespace %s stays open, because %s: correct the cluster record, or remove `undeclared: deny`", g.Namespace, obstacle)
	} else {
		g.IsClosed = group.ClosesNamespace()
	}
	first := topology.SidecarScopeGroup(st, g.Namespace, cluster.Path)
	if first != nil && first.Path == group.Path {
		g.SidecarScope = planSidecarScope(st, group, cluster, out)
	}
	if st.MayUseAmbient() {
		name := naming.Object(group.Path, naming.Waypoint)
		if slices.ContainsFunc(UnitsAt(st, group.Path), func(unit *intent.Object) bool { return UsedWaypoint(st, unit, cluster) == name }) {
			g.Waypoint = name
		}
	}
	if err := ValidateAmbient(st, group, cluster); err != nil { // possible if the cluster record changed after the group was written
		out.problem(warning.AmbientClusterUnsupported, group.Path, "%s", err)
	}
	return g
}
