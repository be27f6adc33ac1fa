package lint

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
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
	admitsGateways := spec.ExternalSupport || st.GatewayClient(service.Path) != nil
	if !admitsGateways || !spec.RestrictsCallers() || !spec.HasSidecar() {
		return nil
	}
	return warnWhere(warning.GatewayNamespaceShared,
		"the service admits an ingress gateway, and with it all apps in the gateway's namespace"+nameGatewayAccount,
		func(cluster *intent.Object) bool {
			hasApps := func(namespace string) bool { return len(st.GroupsInNamespace(namespace, cluster.Path)) > 0 }
			return st.IsAppOnCluster(service.Path.Group(), spec.App, cluster) &&
				slices.ContainsFunc(plan.WholeGatewayNamespaces(cluster.ClusterSpec()), hasApps)
		})
}
