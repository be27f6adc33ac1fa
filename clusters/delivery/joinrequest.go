package delivery

import (
	"context"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// JoinRequests returns the join requests in collection, with denied requests last.
func JoinRequests(st *state.State, collection intent.Path, now time.Time) []response.JoinRequest {
	var waiting, denied []response.JoinRequest
	for o, spec := range st.JoinRequests(collection, now) {
		cluster := o.Path.RequestedCluster()
		request := response.JoinRequest{
			Cluster:     cluster.ClusterName(),
			Key:         o.Path.Name(),
			Reason:      spec.Reason,
			Address:     spec.Address,
			Since:       o.Metadata.CreatedAt,
			SharedToken: spec.SharedToken,
			NameTaken:   spec.SharedToken != "" && st.Get(cluster) != nil,
			Denied:      spec.Denied,
			Revoked:     spec.Revoked,
		}
		if request.Denied {
			denied = append(denied, request)
		} else {
			waiting = append(waiting, request)
		}
	}
	return slices.Concat(waiting, denied)
}

// explainRefusal says why the hub refuses the agent of a cluster that is not connected, or returns "".
func (e *evidence) explainRefusal() string {
	if e.xds.Connectivity == response.Connected {
		return ""
	}
	requests := JoinRequests(e.state, intent.JoinRequestsOf(e.summary.Cluster), e.now)
	// Revoking agents also forgets who used each token, so a used token belongs to an agent that joined later.
	isReplaced := slices.ContainsFunc(e.state.Agent(e.summary.Cluster).JoinTokens, func(t intent.JoinToken) bool { return t.UsedBy != "" })
	if isReplaced && len(requests) > 0 {
		requests = slices.DeleteFunc(requests, func(r response.JoinRequest) bool { return r.Revoked })
		if len(requests) == 0 {
			return "a replaced agent is still trying to connect: stop that agent, and don't approve its join request"
		}
	}
	switch {
	case len(requests) == 0 && e.agent != nil && e.agent.Refusal != "":
		return "the hub refuses the cluster's agent: " + e.agent.Refusal
	case len(requests) == 0:
		return ""
	case isReplaced && requests[0].NameTaken:
		return "the cluster's agent is not connected, and another agent has requested the cluster's name: see `meshwright cluster requests`"
	case requests[0].Denied:
		return "the hub refuses the cluster's agent: " + requests[0].Reason + ", and an admin has denied its join request"
	}
	return "the hub refuses the cluster's agent: " + requests[0].Reason + ": see `meshwright cluster requests`"
}

// IsConnected reports whether an agent or an istiod of a cluster is connected to any node.
func (o *Observer) IsConnected(ctx context.Context, st *state.State, cluster intent.Path) bool {
	return o.observe(ctx, st, cluster).xdsStatus(cluster).Connectivity == response.Connected
}

// IsAgentConnected reports whether an agent of a cluster is connected to any node.
func (o *Observer) IsAgentConnected(ctx context.Context, st *state.State, cluster intent.Path) bool {
	xds := o.observe(ctx, st, cluster).xdsStatus(cluster)
	return xds.Connectivity == response.Connected && xds.ViaAgent
}

// Connections returns a cluster's connections to all nodes.
func (o *Observer) Connections(ctx context.Context, st *state.State, cluster intent.Path) []response.ConnectionStatus {
	return o.observe(ctx, st, cluster).xdsStatus(cluster).Connections
}
