package intentapi

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/access"
)

// approveExpectedAgents approves the join requests that match a list of names and keys. It commits them in one
// write, so that the policies of other clusters change only once.
func approveExpectedAgents(r *request) (*rest.Response, error) {
	canReplace, err := r.BoolParameter("replace")
	if err != nil {
		return nil, err
	}
	expected, err := r.readExpectedAgents()
	if err != nil {
		return nil, err
	}

	var answer response.Approvals
	done, err := r.commitLatest(func() (ops []intent.Op, _ error) {
		answer, ops = r.matchExpectedAgents(expected, canReplace)
		answer.Mismatches, answer.Unlisted = unexpectedRequests(delivery.JoinRequests(r.State, intent.JoinRequestsPath, r.Now()), expected)
		return ops, nil
	})
	if err != nil {
		return nil, err
	}
	answer.Warnings = done.Warnings
	return &rest.Response{Status: http.StatusOK, Body: answer, Revision: done.Revision}, nil
}

// readExpectedAgents returns the agents in the request's body, without repetitions.
func (r *request) readExpectedAgents() (expected []response.ExpectedAgent, _ error) {
	body, err := r.ReadForm("ApprovalRequest")
	if err != nil {
		return nil, err
	}
	keys := map[string]string{} // by cluster
	for i, item := range body["agents"].([]any) {
		fields, at := item.(map[string]any), fmt.Sprint("/agents/", i)
		agent := response.ExpectedAgent{Cluster: intent.FullClusterName(fields["cluster"].(string)), Key: strings.ToLower(fields["key"].(string))}
		switch key, isRepeated := keys[agent.Cluster]; {
		case intent.ParseClusterName(agent.Cluster) == "":
			return nil, problem.Malformed(field.Violation{Field: at + "/cluster", Message: "must be a cluster such as shop-1"})
		case !access.IsFingerprint(agent.Key):
			return nil, problem.Malformed(field.Violation{Field: at + "/key", Message: "must be the 32 hexadecimal digits of a key's fingerprint"})
		case !isRepeated:
			expected, keys[agent.Cluster] = append(expected, agent), agent.Key
		case key != agent.Key: // one approval would revoke the other
			return nil, problem.Malformed(field.Violation{Field: at + "/key", Message: "cluster " + intent.FormatClusters(agent.Cluster) + " is listed with two keys: keep only the key of its current agent"})
		}
	}
	return expected, nil
}

// matchExpectedAgents decides on each expected agent, and returns the operations for the approvals.
func (r *request) matchExpectedAgents(expected []response.ExpectedAgent, canReplace bool) (answer response.Approvals, ops []intent.Op) {
	for _, agent := range expected {
		cluster := intent.ParseClusterName(agent.Cluster)
		p := intent.JoinRequestPath(cluster, agent.Key)
		isAdmitted := slices.ContainsFunc(r.State.Agent(cluster).JoinTokens, func(t intent.JoinToken) bool { return t.UsedBy == agent.Key })

		switch request := r.State.JoinRequest(p, r.Now()); {
		case request == nil && isAdmitted:
			answer.AlreadyApproved = append(answer.AlreadyApproved, agent)
		case request == nil:
			answer.Missing = append(answer.Missing, agent)
		case request.Denied: // an old list must not overrule an admin's later decision
			message := fmt.Sprintf("an admin has denied the request; to approve it anyway, run `meshwright cluster approve %s %s`", cluster.ShortClusterName(), agent.Key)
			answer.Refused = append(answer.Refused, response.RefusedAgent{ExpectedAgent: agent, Message: message})
		default:
			if approval, err := r.approvalOps(p, canReplace); err != nil {
				answer.Refused = append(answer.Refused, response.RefusedAgent{ExpectedAgent: agent, Message: err.Error()})
			} else {
				answer.Approved, ops = append(answer.Approved, agent), append(ops, approval...)
			}
		}
	}
	return answer, ops
}

// unexpectedRequests returns the waiting requests that match an expected agent only in part, and the number of
// those that don't match at all.
func unexpectedRequests(requests []response.JoinRequest, expected []response.ExpectedAgent) (mismatches []response.JoinRequest, unlisted int) {
	keys, isExpectedKey := map[string]string{}, map[string]bool{}
	for _, agent := range expected {
		keys[agent.Cluster], isExpectedKey[agent.Key] = agent.Key, true
	}
	for _, request := range requests {
		switch key, isExpectedName := keys[request.Cluster]; {
		case request.Denied || request.Key == key:
		case isExpectedName || isExpectedKey[request.Key]:
			mismatches = append(mismatches, request)
		default:
			unlisted++
		}
	}
	return mismatches, unlisted
}
