package pipeline

import (
	"cmp"
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/review/guard"
)

// cutOffIstiods returns a loss for each change of a cluster record after which the hub would turn away an istiod that is
// connected to it directly. Such an istiod would keep its configuration, but miss all revocations and fail to restart.
func (w *write) cutOffIstiods(ctx context.Context, confirmed []intent.Path) (report guard.LossReport) {
	for _, c := range w.diff.Changes {
		if w.Connections == nil || !narrowsDirectAccess(c) || slices.Contains(confirmed, c.Path) {
			continue
		}
		for _, connection := range w.Connections(ctx, w.diff.Old, c.Path) {
			if cause := w.explainCutOff(c, connection.Peer); cause != "" {
				report.Effects = append(report.Effects,
					"on "+c.Path.ShortClusterName()+": a connected istiod would be cut off, because "+cause)
				report.Objects = append(report.Objects, c.Path)
				break
			}
		}
	}
	return report
}

// narrowsDirectAccess reports whether c deletes a cluster, or removes a host or the permission that an istiod without a
// credential needs.
func narrowsDirectAccess(c state.Change) bool {
	if c.Path.Kind() != intent.KindCluster || c.Old == nil {
		return false
	}
	if c.New == nil {
		return true
	}
	isRemoved := func(host string) bool { return !slices.Contains(c.New.ClusterSpec().ConfigSourceHosts, host) }
	return requiresCredentialNow(c) || slices.ContainsFunc(c.Old.ClusterSpec().ConfigSourceHosts, isRemoved)
}

func requiresCredentialNow(c state.Change) bool {
	return c.Old.ClusterSpec().AllowUnauthenticated && !c.New.ClusterSpec().AllowUnauthenticated
}

// explainCutOff says why the change c of a cluster record cuts off one of the cluster's clients, or returns "".
func (w *write) explainCutOff(c state.Change, client response.Peer) string {
	dialed := func(st *state.State) intent.Path {
		return cmp.Or(st.ClusterByConfigSourceHost(client.SNI), st.ClusterByConfigSourceHost(client.Authority))
	}
	switch {
	case client.Protocol == clusters.AgentProtocol: // it keeps serving its istiod
	case c.New == nil:
		return "its cluster would be deleted"
	case client.IsAuthenticated:
	case dialed(w.diff.Old) != dialed(w.diff.New):
		return "spec.configSourceHosts would lack the host that it dials"
	case requiresCredentialNow(c):
		return "it has no credential, and spec.allowUnauthenticated would be off"
	}
	return ""
}
