package delivery

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// endWarnings warns of each client whose access to a cluster's pods will end only if the cluster is online.
func endWarnings(st *state.State, cluster intent.Path) (out []plan.Problem) {
	if st.EndsAccessOffline(cluster) {
		return nil
	}
	remedy := "install an agent"
	if report := st.AgentStatus(cluster).Report; report != nil && !report.EndsAccess {
		remedy = "upgrade the agent, and then the store's format"
	} else if report != nil {
		remedy = "let the agent apply objects, in place of an installer"
	}

	st = st.ForCluster(cluster)
	for value := range st.Values(state.ByUntil) {
		if st.HasDeadline(intent.Until(value)) {
			continue
		}
		for client := range st.ClientsUntil(intent.Until(value)) {
			if topology.IsAppOnCluster(st, client.Group(), st.Get(client.Service()).ServiceSpec().App, st.Get(cluster)) {
				out = append(out, plan.NewProblem(warning.AccessEndsOnlyOnline, client,
					"if the cluster is offline at %s, the client keeps its access until the cluster is updated: %s", value, remedy))
			}
		}
	}
	return out
}
