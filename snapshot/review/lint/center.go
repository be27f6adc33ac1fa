package lint

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// centerWarnings warns of centers that have no effect, which are likely to be misspelled. It is no error, because a center may be
// registered later.
func centerWarnings(st *state.State, service *intent.Object) []plan.Problem {
	spec := service.ServiceSpec()
	if spec.Centers == nil {
		return nil
	}
	visibility := topology.VisibilityOf(st, service)
	centers := visibility.Centers()
	switch labels := intent.FormatLabels(spec.Centers); {
	case len(centers) == 0:
		return []plan.Problem{plan.NewProblem(warning.NoClusterSelected, service.Path,
			"no cluster has the labels in centers (%s), so no call leaves its cluster: correct the labels", labels)}
	case !visibility.HasPerClusterNames(centers[0]) && !state.HaveCommonCluster(centers, topology.ServerClusters(st, service)):
		return []plan.Problem{plan.NewProblem(warning.NoClusterSelected, service.Path,
			"no cluster with the labels in centers (%s) runs the service, so no call leaves its cluster: place app %s on a center, or set perClusterNames",
			labels, spec.App)}
	}
	return nil
}

// admittedByWarnings warns of limited clients that no cluster admits, or whose calls to the shared name succeed only by chance.
func admittedByWarnings(st *state.State, service *intent.Object) (out []plan.Problem) {
	for client := range st.ListStored(intent.KindClient, service.Path) {
		if client.ClientSpec().AdmittedBy == nil || topology.HasEnded(st, client) {
			continue
		}
		visibility := topology.VisibilityOf(st, service)
		callers := topology.ClientClusters(st, client)
		isAdmitted := func(caller intent.Path) bool {
			return len(topology.Admitting(st, client, visibility.ServersFor(caller))) > 0
		}
		if len(callers) > 0 && !slices.ContainsFunc(callers, isAdmitted) {
			out = append(out, plan.NewProblem(warning.NoClusterSelected, client.Path,
				"no cluster in admittedBy runs the service within the client's scope, so the client may make no calls: correct admittedBy, or widen the scope"))
		}
		if other := widerNeighbor(st, service, client); other != nil {
			out = append(out, plan.NewProblem(warning.ClientSharesRoutes, client.Path,
				"the client shares its namespace, and so its routes, with %s, so its calls to %s also go to clusters that refuse them: call a per-cluster name, or move the client to its own namespace",
				other.Path, st.Host(service)))
		}
	}
	return out
}

// widerNeighbor returns a client of another app in a namespace of the limited client, for which the shared name leads both to clusters
// that admit the limited client and to others. It returns nil if there is none.
func widerNeighbor(st *state.State, service, limited *intent.Object) *intent.Object {
	visibility := topology.VisibilityOf(st, service)
	isShared := func(namespace string) bool { return slices.Contains(st.ClientNamespaces(limited), namespace) }
	for other := range st.List(intent.KindClient, service.Path) {
		if topology.ClientApp(other) == topology.ClientApp(limited) || !slices.ContainsFunc(st.ClientNamespaces(other), isShared) {
			continue
		}
		for _, caller := range state.CommonClusters(topology.ClientClusters(st, limited), topology.ClientClusters(st, other)) {
			servers := visibility.BalancedServersFor(caller)
			own := topology.Admitting(st, limited, servers)
			if len(own) > 0 && len(sorted.Without(topology.Admitting(st, other, servers), own)) > 0 {
				return other
			}
		}
	}
	return nil
}
