package joining

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/topology"
)

// listJoinRequests returns the pending and the denied join requests.
func listJoinRequests(r *request) (*rest.Response, error) {
	all := delivery.JoinRequests(r.State, intent.JoinRequestsPath, r.Now())
	page := all[:min(len(all), r.MaxPage)]
	return &rest.Response{Status: http.StatusOK, Body: response.JoinRequests{Items: page, Total: len(all)}}, nil
}

// approveAgent approves a join request, so that a certificate can be issued for its key. If the cluster is new,
// it is registered. Otherwise the agent replaces the cluster's previous agents.
func approveAgent(r *request) (*rest.Response, error) {
	canReplace, err := r.BoolParameter("replace")
	if err != nil {
		return nil, err
	}
	return r.decide(func(p intent.Path) ([]intent.Op, error) { return r.approvalOps(p, canReplace) })
}

// approvalOps returns the operations that approve the join request at p, or the reason why it can't be approved.
func (r *request) approvalOps(p intent.Path, canReplace bool) ([]intent.Op, error) {
	request, err := r.joinRequest(p)
	if err != nil {
		return nil, err
	}
	cluster := p.RequestedCluster()
	ops := []intent.Op{{Method: intent.Delete, Path: p}}
	agent := r.State.Agent(cluster)
	token := r.State.SharedToken(request.SharedToken)
	if token != nil {
		domain := token.Cluster(cluster.Name()).ClusterSpec().TrustDomain
		const unavailable = "the shared token's script would install trust domain %s, which %s; use `meshwright cluster add %s` instead"
		switch isTaken := topology.HasTrustDomain(r.State, domain); {
		case isTaken && r.State.Get(cluster) == nil:
			return nil, intent.Errorf(intent.Conflict, unavailable, domain, "another cluster uses", cluster.ShortClusterName())
		case !isTaken && topology.FormerDomain(r.State, domain) != nil:
			return nil, intent.Errorf(intent.Conflict, unavailable, domain, "is blocked because a previous cluster used it",
				cluster.ShortClusterName())
		}
	}
	switch isRegistered := r.State.Get(cluster) != nil; {
	case !isRegistered && request.SharedToken == "":
		return nil, rest.NotFound(cluster)
	case !isRegistered:
	case request.SharedToken != "" && !canReplace:
		return nil, intent.Errorf(intent.Conflict,
			"cluster %s is already registered, and this agent would replace its current agent and receive its configuration and Secrets; if you intend that, approve it with --replace, or replace=true",
			cluster.ShortClusterName())
	case !canReplace && r.Delivery.IsAgentConnected(r.Context, r.State, cluster):
		return nil, intent.Errorf(intent.Conflict,
			"an agent of cluster %s is connected, and the approved agent would replace it: if you intend that, add --replace, or replace=true",
			cluster.ShortClusterName())
	default:
		agent = r.State.WithRevokedAgents(cluster, r.CommandTime())
	}
	if token != nil {
		installed := token.Cluster(cluster.Name()) // by the token's script
		record := cmp.Or(r.State.Get(cluster), installed)
		_, recordOps, err := completeRecord(r.State, record, installed.ClusterSpec().WithOmittedFrom(joinDefaults(r.State, record, false)))
		if err != nil {
			return nil, err
		}
		ops = append(ops, recordOps...)
	}
	agent.JoinTokens = r.withApproval(agent.JoinTokens, p.Name())
	return append(ops, intent.PutOp(intent.AgentPath(cluster), &agent)), nil
}

// withApproval returns tokens with an approval for key, which replaces any earlier approval.
func (r *request) withApproval(tokens []intent.JoinToken, key string) []intent.JoinToken {
	now := r.CommandTime()
	tokens = slices.DeleteFunc(r.withoutOldTokens(tokens), func(t intent.JoinToken) bool { return t.Hash == "" })
	return append(tokens, intent.JoinToken{ExpiresAt: now.Add(maxTokenLifetime), UsedAt: now, UsedBy: key})
}

// denyAgent marks a join request as denied. The request is kept, so that the agent can be told about the
// denial.
func denyAgent(r *request) (*rest.Response, error) {
	return r.decide(func(p intent.Path) ([]intent.Op, error) {
		request, err := r.joinRequest(p)
		request.Denied = true
		return []intent.Op{intent.PutOp(p, &request)}, err
	})
}

// joinRequest returns a copy of the join request at a path.
func (r *request) joinRequest(p intent.Path) (intent.JoinRequestSpec, error) {
	if request := r.State.JoinRequest(p, r.Now()); request != nil {
		return *request, nil
	}
	return intent.JoinRequestSpec{}, intent.Errorf(intent.NotFound,
		"no join request found for cluster %s with key %s; see `meshwright cluster requests`",
		p.RequestedCluster().ShortClusterName(), p.Name())
}

// decide commits the decision on the join request in the request's URL.
func (r *request) decide(decision func(intent.Path) ([]intent.Op, error)) (*rest.Response, error) {
	p, err := r.Path()
	if err != nil {
		return nil, err
	}
	done, err := r.commitLatest(func() ([]intent.Op, error) { return decision(p) })
	if err != nil {
		return nil, err
	}
	return &rest.Response{Status: http.StatusNoContent, Warnings: warning.Strings(done.Warnings), Revision: done.Revision}, nil
}
