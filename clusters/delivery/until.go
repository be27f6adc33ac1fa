package delivery

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// endWarnings warns of each client whose access to a cluster's pods will end only if the cluster is online, or may not have ended yet.
func endWarnings(st *state.State, cluster intent.Path, isInSync bool) (out []plan.Problem) {
	if st.EndsAccessOffline(cluster) {
		return nil
	}
	remedy := "install an agent"
	if report := st.AgentStatus(cluster).Report; report != nil && !report.EndsAccess {
		remedy = "upgrade the agent, and then the store's format"
	} else if report != nil {
		remedy = "let the agent apply objects, in place of an installer"
	}

	acknowledged := max(st.AcknowledgedSnapshot(cluster).Revision, st.InstallerStatus(cluster).Revision)
	st = st.ForCluster(cluster)
	for value := range st.Values(state.ByUntil) {
		risk := "if the cluster is offline at " + value + ", the client keeps its access until the cluster is updated"
		if deadline := st.Get(intent.DeadlinePath(intent.Until(value))); deadline != nil {
			if isInSync || deadline.Revision() <= acknowledged {
				continue
			}
			risk = value + " has passed, but the client may keep its access until the cluster is updated"
		}
		for client := range st.ClientsUntil(intent.Until(value)) {
			if topology.IsAppOnCluster(st, client.Group(), st.Get(client.Service()).ServiceSpec().App, st.Get(cluster)) {
				out = append(out, plan.NewProblem(warning.AccessEndsOnlyOnline, client, "%s: %s", risk, remedy))
			}
		}
	}
	return out
}
