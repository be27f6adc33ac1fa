package lint

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

func outboundPlacementWarnings(set *state.Set, outbound *intent.Object) []plan.Problem {
	if len(plan.UnitClusters(set, outbound)) > 0 {
		return nil
	}
	app := outbound.Spec.(*intent.OutboundSpec).App
	return []plan.Problem{plan.NewProblem(outbound.Path, "its app %s is placed on no registered cluster, so nothing is generated: add it to the placements of its group", app)}
}

// egressCallerWarnings warns of an outbound whose app the egress gateway can't tell from its neighbors. With a
// client certificate the calls are refused instead, which each cluster reports.
func egressCallerWarnings(set *state.Set, unit *intent.Object) []plan.Problem {
	spec, group := unit.Spec.(*intent.OutboundSpec), set.Get(unit.Path.Group()).Spec.(*intent.GroupSpec)
	if !spec.EgressGateway || spec.AppLabel != "" || group.ServiceAccounts[spec.App] != "" || spec.HasClientCertificate() {
		return nil
	}
	return []plan.Problem{plan.NewProblem(unit.Path, "every pod of namespace %s may call %s through the egress gateway: add app %s to the serviceAccounts of its group, or set appLabel", group.Namespace, spec.ExternalServiceName, spec.App)}
}

// ambientNeighborWarnings warns of an outbound that changes the calls of other apps, too.
func ambientNeighborWarnings(set *state.Set, unit *intent.Object) clusterWarner {
	spec := unit.Spec.(*intent.OutboundSpec)
	if !set.MayUseAmbient() || !spec.OriginatesTLS() && !spec.EgressGateway && len(spec.Endpoints) == 0 {
		return nil
	}
	return func(cluster *intent.Object) []string {
		for group := range set.SelectingCluster(cluster.Path) {
			if group.Kind() == intent.KindGroup && plan.UsesAmbient(set, group, cluster) && (group.Path != unit.Path.Group() || !set.DataPlane(group.Path, spec.App, cluster).HasZtunnel()) {
				return []string{"ztunnel applies it to all ambient pods that call " + spec.ExternalServiceName + ", whose calls may then be redirected, refused, or sent without TLS: keep the apps that call this host on sidecars"}
			}
		}
		return nil
	}
}
