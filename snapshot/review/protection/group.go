package protection

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// isGroupWithin reports whether the update of a protected group changes nothing for its services' pods, and places no app more
// widely. [finder.checkDependents] covers the apps that are clients.
func (f *finder) isGroupWithin(c state.Change) bool {
	before, rest := c.Old.GroupSpec(), *c.New.GroupSpec()
	for service := range f.next.List(intent.KindService, c.Path) {
		was, app := f.old.Get(service.Path), service.ServiceSpec().App
		if was == nil {
			continue // its creation counts
		}
		// A cluster that loses the placement loses the policies, although the pods may still run.
		keepsPods := f.keepsPlacement(c.Path, app) && f.old.PodLabels(was) == f.next.PodLabels(service)
		if !keepsPods || before.ServiceAccounts[app] != rest.ServiceAccounts[app] || rules.WidensClients(f.old, f.next, service.Path) {
			return false
		}
	}
	for _, p := range slices.Concat(before.Placements, rest.Placements) {
		if f.isNewApp(c, p.App) {
			continue
		}
		if !f.isPlacedWithin(c.Path, p.App) || (c.Old.ClosesNamespace() && !f.keepsPlacement(c.Path, p.App)) {
			return false
		}
	}
	rest.Clients, rest.Placements = before.Clients, before.Placements
	rest.ServiceAccounts, rest.AppLabels = before.ServiceAccounts, before.AppLabels
	return intent.IsSameEncoded(&rest, before)
}

// isNewApp reports whether the update c of a group places an app for the first time, and the app has no external service. The checks
// of services and clients cover the other things that can name it.
func (f *finder) isNewApp(c state.Change, app string) bool {
	for o := range f.next.List(intent.KindExternalService, c.Path) {
		if o.ExternalServiceSpec().App == app {
			return false
		}
	}
	return placementOf(f.old, c.Path, app) == nil && placementOf(f.next, c.Path, app).DataPlane == ""
}

// checkDependents judges what follows from a change to any group: whom its apps' clients stand for, where its raw objects are, and
// where its services take outside requests.
func (f *finder) checkDependents(group intent.Path) {
	clients := slices.Collect(f.next.ObjectsAt(f.next.CrossGroupClients(group)))
	if len(f.namespacesOf(group)) > 0 {
		clients = slices.AppendSeq(clients, f.next.List(intent.KindClient, group))
	}
	for _, client := range clients {
		namespaces := f.namespacesOf(client.Path)
		if before := f.old.Get(client.Path); len(namespaces) > 0 && before != nil && !f.keepsCallers(before, client) {
			f.add(group, "", namespaces...)
		}
	}

	for o := range f.next.List(intent.KindIstioResource, group) {
		if f.old.ResourceNamespace(o) != f.next.ResourceNamespace(o) {
			f.checkResource(o.Path)
		}
	}
	for service := range f.old.List(intent.KindService, group) {
		f.checkSharedHosts(group, service)
	}
}

// keepsCallers reports whether a client admits no other workloads after the write than before it.
func (f *finder) keepsCallers(before, after *intent.Object) bool {
	group, spec := intent.ClientGroup(after), after.ClientSpec()
	// A workload that such a client no longer stands for escapes its DENY rules, and one without a placement is an outside caller.
	needsAllCallers := len(spec.CIDRs) > 0 || len(topology.RulesOfClient(f.next, after.Path, v1.Deny)) > 0
	hasCalls := len(topology.RulesOfClient(f.next, after.Path, v1.Allow)) > 0
	switch {
	case spec.IngressGateway:
		return true
	case needsAllCallers && !f.keepsPlacement(group, spec.App):
		return false
	case !needsAllCallers && (!hasCalls || !topology.HasPlacement(f.next, group, spec.App)):
		return true
	}
	return f.isPlacedWithin(group, spec.App) &&
		plan.ClientAccount(f.old, before) == plan.ClientAccount(f.next, after) &&
		f.old.PodLabels(before) == f.next.PodLabels(after) &&
		sets.New(f.old.ClientNamespaces(before)...).HasAll(f.next.ClientNamespaces(after)...)
}

// isPlacedWithin reports whether the write places an app on no further cluster, today or later, and keeps its data plane.
func (f *finder) isPlacedWithin(group intent.Path, app string) bool {
	before, after := placementOf(f.old, group, app), placementOf(f.next, group, app)
	return after == nil ||
		(before != nil && before.DataPlane == after.DataPlane && isSelectorWithin(after.ClusterSelector(), before.ClusterSelector()))
}

// keepsPlacement reports whether the write changes nothing about where an app runs.
func (f *finder) keepsPlacement(group intent.Path, app string) bool {
	reversed := finder{old: f.next, next: f.old}
	return f.isPlacedWithin(group, app) && reversed.isPlacedWithin(group, app)
}

func isSelectorWithin(some, all intent.ClusterSelector) bool {
	return sets.New(all.Clusters...).HasAll(some.Clusters...) && intent.IsSameEncoded(cmp.Or(some.Selector, all.Selector), all.Selector)
}

// placementOf returns nil if the group or the placement doesn't exist.
func placementOf(st *state.State, group intent.Path, app string) *intent.Placement {
	if g := st.Get(group); g != nil {
		if i := slices.IndexFunc(g.GroupSpec().Placements, func(p intent.Placement) bool { return p.App == app }); i >= 0 {
			return &g.GroupSpec().Placements[i]
		}
	}
	return nil
}
