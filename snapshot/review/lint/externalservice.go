package lint

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

func externalServicePlacementWarnings(st *state.State, external *intent.Object) []plan.Problem {
	if len(plan.UnitClusters(st, external)) > 0 {
		return nil
	}
	app := external.ExternalServiceSpec().App
	if topology.HasPlacement(st, external.Path.Group(), app) {
		return []plan.Problem{
			plan.NewProblem(warning.NoClusterSelected, external.Path,
				"the placement of app %s selects no cluster, so no configuration is generated: check the placement's selector, and whether its clusters are quarantined or retired",
				app),
		}
	}
	return []plan.Problem{
		plan.NewProblem(warning.AppNotPlaced, external.Path,
			"app %s is not placed on any registered cluster, so no configuration is generated: add the app to its group's placements",
			app),
	}
}

// egressCallerWarnings warns if the egress gateway can't distinguish an external service's app from the other
// pods in its namespace. If the external service has a client certificate, the calls are refused instead, which
// is reported per cluster.
func egressCallerWarnings(st *state.State, unit *intent.Object) []plan.Problem {
	spec := unit.ExternalServiceSpec()
	group := st.Get(unit.Path.Group()).GroupSpec()
	isAppIdentified := spec.Labels != nil || group.ServiceAccounts[spec.App] != ""
	if !spec.EgressGateway || isAppIdentified || spec.HasClientCertificate() {
		return nil
	}
	return []plan.Problem{
		plan.NewProblem(warning.EgressOpenToNamespace, unit.Path,
			"every pod of namespace %s may call %s through the egress gateway: set apps.%s.serviceAccount in its group, or set labels",
			group.Namespace, spec.Host, spec.App),
	}
}

// ambientNeighborWarnings warns of an external service that changes the calls of other apps, too.
func ambientNeighborWarnings(st *state.State, unit *intent.Object) clusterWarner {
	spec := unit.ExternalServiceSpec()
	if !st.MayUseAmbient() || (spec.IsPlain() && !spec.NeedsVIP()) {
		return nil
	}
	return func(cluster *intent.Object) []clusterWarning {
		plane := topology.DataPlane(st, unit.Path.Group(), spec.App, cluster)
		name := warning.AmbientCallsRedirected
		message := "ztunnel applies this external service to all ambient pods that call " + spec.Host + ", so their calls may be redirected, refused, or sent without TLS: use sidecars for the apps that call this host"
		if spec.IsPlain() {
			if !plane.HasSidecars() {
				return nil
			}
			name = warning.AmbientPortsUnreachable
			message = "ambient pods in any namespace can't reach the other ports of " +
				spec.Host + ", because sidecars need a virtual address for TCP: " +
				"set the protocol if it is HTTP or TLS, or move app " + spec.App + " to ambient mode"
		}
		for group := range topology.SelectingCluster(st, cluster.Path) {
			isAffected := group.Path != unit.Path.Group() || !plane.HasZtunnel() || spec.IsPlain()
			if group.Kind() == intent.KindGroup && plan.UsesAmbient(st, group, cluster) && isAffected {
				return []clusterWarning{{name, message}}
			}
		}
		return nil
	}
}
