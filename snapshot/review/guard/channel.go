package guard

import (
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// describeChannelLoss describes what breaks if a change to a cluster record removes objects from the API server
// while the cluster may still read them there. It returns "" if the latest reports in st show that the change
// is safe.
func describeChannelLoss(st *state.State, cluster intent.Path, old, next *v1.ClusterSpec) string {
	if next.Delivery == v1.DeliverBundle {
		return ""
	}

	report := st.AgentStatus(cluster).Report
	hasWorkingXDS := report != nil && report.AckError == "" && report.ReadError == ""
	dependsMoreOnXDS := old.Delivery != next.Delivery && old.Delivery != v1.DeliverXDS
	if dependsMoreOnXDS && !hasWorkingXDS {
		return "delivery: " + string(next.Delivery) + " removes Istio objects from the API server, and no agent has reported that every istiod " +
			"receives them over xDS, so pods may lose their routes and policies: first add Meshwright to istiod's configSources"
	}

	keepsPolicies := next.Delivery == v1.DeliverBoth && st.InstallerStatus(cluster).IsFromAgent
	if old.DataPlane.HasZtunnel() && !next.DataPlane.HasZtunnel() && !keepsPolicies {
		return "dataPlane: sidecar removes the policies from the API server, so anyone could call the pods that are still in ambient mode"
	}
	return ""
}
