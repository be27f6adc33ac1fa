package lint

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

const nameGatewayAccount = ": set the gateway's serviceAccount in the cluster record"

// gatewayNeighborWarnings warns about a group whose apps can't be told apart from an ingress gateway.
func gatewayNeighborWarnings(_ *state.State, group *intent.Object) clusterWarner {
	namespace := group.GroupSpec().Namespace
	return warnWhere(warning.GatewayNamespaceShared,
		"namespace "+namespace+" also contains an ingress gateway, so its apps can call every service that admits the gateway"+
			nameGatewayAccount,
		func(cluster *intent.Object) bool {
			return slices.Contains(plan.WholeGatewayNamespaces(cluster.ClusterSpec()), namespace)
		})
}

// admittedNeighborWarnings is like gatewayNeighborWarnings, for a service that admits the gateway.
func admittedNeighborWarnings(st *state.State, service *intent.Object) clusterWarner {
	spec := service.ServiceSpec()
	admitsGateways := spec.IsExposed() || topology.GatewayClient(st, service.Path) != nil
	if !admitsGateways || !spec.RestrictsCallers() || !spec.HasSidecar() {
		return nil
	}
	return warnWhere(warning.GatewayNamespaceShared,
		"the service admits an ingress gateway, and with it all apps in the gateway's namespace"+nameGatewayAccount,
		func(cluster *intent.Object) bool {
			hasApps := func(namespace string) bool { return len(topology.GroupsInNamespace(st, namespace, cluster.Path)) > 0 }
			return topology.IsAppOnCluster(st, service.Path.Group(), spec.App, cluster) &&
				slices.ContainsFunc(plan.WholeGatewayNamespaces(cluster.ClusterSpec()), hasApps)
		})
}

// skippedRouteWarnings warns about clients that are gateways, if a route of the service would apply to them as apps.
func skippedRouteWarnings(st *state.State, service *intent.Object) clusterWarner {
	routes := slices.Collect(topology.RulesOfService(st, service))
	if len(routes) == 0 {
		return nil
	}
	return func(cluster *intent.Object) (out []clusterWarning) {
		if plan.ServedPlane(st, service, cluster).HasZtunnel() { // the waypoint applies the routes
			return nil
		}
		for _, o := range topology.ClientsOn(st, service.Path, cluster) {
			client := plan.NewClient(st, o)
			isGateway := func(namespace string) bool { return client.IsGatewayIn(namespace, cluster.ClusterSpec()) }
			mayApply := func(route *intent.Object) bool { return mayMatchClient(route.RouteSpec(), o.Path.Name()) }
			if slices.ContainsFunc(client.Namespaces, isGateway) && slices.ContainsFunc(routes, mayApply) {
				out = append(out, clusterWarning{warning.RouteClientIgnored, "the service's routes don't apply to client " + o.Path.Name() +
					", because a gateway follows only your own route: repeat them there, or let the service's own clusters expose it"})
			}
		}
		return out
	}
}

// mayMatchClient reports whether route is for all clients, or names client.
func mayMatchClient(route *v1.RouteSpec, client string) bool {
	return len(route.Match) == 0 || slices.ContainsFunc(route.Match, func(m v1.Match) bool {
		return len(m.Clients) == 0 || slices.Contains(m.Clients, client)
	})
}
