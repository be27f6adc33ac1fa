package intentapi_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/rules"
)

func expectedAgent(cluster string, key int) response.ExpectedAgent {
	return response.ExpectedAgent{Cluster: "acme/" + cluster, Key: fmt.Sprintf("%032x", key)}
}

// requestApprovals stores the join requests of agents that use a new shared token.
func (s *server) requestApprovals(agents ...response.ExpectedAgent) {
	s.t.Helper()
	var token response.JoinToken
	parseInto(s.t, s.must(201, "POST", "/v2/shared-tokens", `{"spec":{"provider":"acme","labels":{"tier":"shop"}}}`).body, &token)
	var ops []intent.Op
	for _, a := range agents {
		request := &intent.JoinRequestSpec{SharedToken: token.ID, ExpiresAt: time.Now().Add(time.Hour)}
		ops = append(ops, intent.PutOp(intent.JoinRequestPath(intent.ParseClusterName(a.Cluster), a.Key), request))
	}
	s.commitOps(ops...)
}

// commitOps commits operations that the REST API does not offer.
func (s *server) commitOps(ops ...intent.Op) {
	s.t.Helper()
	if _, err := rules.Commit(s.t.Context(), s.store, rules.Command{Kind: rules.Transact, At: time.Now(), Ops: ops}); err != nil {
		s.t.Fatal(err)
	}
}

// approve approves a list of agents. It returns the result with only the name and key of each mismatch, and the
// number of writes.
func (s *server) approve(query string, agents ...response.ExpectedAgent) (result response.Approvals, writes int) {
	s.t.Helper()
	before := s.store.State().Revision()
	parseInto(s.t, s.must(200, "POST", "/v2/approve"+query, encode(s.t, map[string]any{"agents": agents})).body, &result)
	for i, m := range result.Mismatches {
		result.Mismatches[i] = response.JoinRequest{Cluster: m.Cluster, Key: m.Key}
	}
	return result, int(s.store.State().Revision() - before)
}

// TestApproveExpectedAgents approves the same list three times, while a rollout is running.
func TestApproveExpectedAgents(t *testing.T) {
	t.Parallel()
	s := start(t)
	s.fleet()
	s.rollOut(basketDocument(`{"name":"web","labels":{"app":"web"},"allow":["POST /basket"]}`))
	type agents = []response.ExpectedAgent
	plain, copied, late, renamed := expectedAgent("shop-1", 1), expectedAgent("shop-2", 2), expectedAgent("shop-3", 3), expectedAgent("shop-4", 4)
	denied, namesake := expectedAgent("shop-5", 5), expectedAgent("edge-1", 6)
	impostors := agents{expectedAgent("shop-2", 102), expectedAgent("shop-3", 103), expectedAgent("shop-40", 4)}
	deniedImpostor, stranger := expectedAgent("shop-1", 101), expectedAgent("shop-9", 9)
	s.requestApprovals(append(agents{plain, copied, denied, namesake, deniedImpostor, stranger}, impostors...)...)
	for _, a := range (agents{denied, deniedImpostor}) {
		s.must(204, "POST", "/v2/join-requests/"+a.Cluster+"/"+a.Key+"/deny", "")
	}

	want := response.Approvals{Approved: agents{plain, copied}, Missing: agents{late, renamed}, Unlisted: 1, Refused: []response.RefusedAgent{
		{ExpectedAgent: denied, Message: "an admin has denied the request; to approve it anyway, run `meshwright cluster approve acme/shop-5 " + denied.Key + "`"},
		{ExpectedAgent: namesake, Message: "cluster acme/edge-1 is already registered, and this agent would replace its current agent and receive its configuration and Secrets; if you intend that, approve it with --replace, or replace=true"},
	}}
	for _, a := range impostors {
		want.Mismatches = append(want.Mismatches, response.JoinRequest{Cluster: a.Cluster, Key: a.Key})
	}
	check := func(what, query string, wantWrites int) {
		t.Helper()
		got, writes := s.approve(query, plain, copied, late, renamed, denied, namesake, plain)
		diff(t, what, []any{want, wantWrites}, []any{got, writes})
	}
	check("the first run", "", 1)
	want.Approved, want.AlreadyApproved = nil, want.Approved
	check("the second run", "", 0)
	want.Approved, want.Refused = agents{namesake}, want.Refused[:1]
	check("with replace", "?replace=true", 1)

	var admitted agents
	for o := range s.store.State().List(intent.KindCluster, "") {
		for _, token := range s.store.State().Agent(o.Path).JoinTokens {
			admitted = append(admitted, response.ExpectedAgent{Cluster: o.Path.ClusterName(), Key: token.UsedBy})
		}
	}
	diff(t, "the admitted agents and the number of clusters", []any{agents{namesake, plain, copied}, 4}, []any{admitted, s.store.State().Len(intent.KindCluster)})
}

// TestApproveOldList checks that the lines of a list that no longer hold are refused, and don't affect the others.
func TestApproveOldList(t *testing.T) {
	t.Parallel()
	s := start(t)
	type agents = []response.ExpectedAgent
	replaced, shelved, working := expectedAgent("shop-1", 1), expectedAgent("shop-2", 2), expectedAgent("shop-3", 3)
	s.requestApprovals(replaced, shelved, working)
	s.approve("", replaced, shelved, working)
	revoked := &intent.JoinRequestSpec{Revoked: true, ExpiresAt: time.Now().Add(time.Hour)}
	s.commitOps(intent.PutOp(intent.JoinRequestPath(intent.ParseClusterName(replaced.Cluster), replaced.Key), revoked))
	for _, a := range (agents{shelved, working}) {
		expired := intent.JoinToken{UsedBy: a.Key, UsedAt: time.Now().AddDate(0, 0, -8), ExpiresAt: time.Now().AddDate(0, 0, -1)}
		s.commitOps(intent.PutOp(intent.AgentPath(intent.ParseClusterName(a.Cluster)), &intent.AgentSpec{JoinTokens: []intent.JoinToken{expired}}))
	}
	s.reportFacts("shop-3", "{}")
	s.must(201, "PUT", acmePrefix+"other", `{"spec":{"trustDomain":"shop-4.mesh.internal"}}`)
	colliding, wiped, reinstalled, plain := expectedAgent("shop-4", 4), expectedAgent("shop-5", 5), expectedAgent("shop-5", 55), expectedAgent("shop-6", 6)
	s.requestApprovals(colliding, wiped, reinstalled, plain)

	const several = "the list has several keys for the cluster, including %s: keep only the key of its current agent"
	want := response.Approvals{Approved: agents{plain}, AlreadyApproved: agents{working}, Refused: []response.RefusedAgent{
		{ExpectedAgent: replaced, Message: "the agent's certificate was revoked; to approve it anyway, run `meshwright cluster approve acme/shop-1 " + replaced.Key + "`"},
		{ExpectedAgent: shelved, Message: "the approval has expired, and the agent has never reported: run the script from `meshwright cluster add acme/shop-2` in the cluster"},
		{ExpectedAgent: colliding, Message: "the shared token's script would install trust domain shop-4.mesh.internal, which another cluster uses; use `meshwright cluster add acme/shop-4` instead"},
		{ExpectedAgent: wiped, Message: fmt.Sprintf(several, wiped.Key)},
		{ExpectedAgent: reinstalled, Message: fmt.Sprintf(several, reinstalled.Key)},
	}}
	got, _ := s.approve("?replace=true", replaced, shelved, working, colliding, wiped, reinstalled, plain)
	diff(t, "the result", want, got)
}

// TestApproveAllOfAToken approves as many requests as one shared token can have.
func TestApproveAllOfAToken(t *testing.T) {
	t.Parallel()
	s := start(t)
	var agents []response.ExpectedAgent
	for i := range 1000 {
		agents = append(agents, expectedAgent(fmt.Sprint("shop-", i), i))
	}
	s.requestApprovals(agents...)
	got, writes := s.approve("", agents...)
	diff(t, "the result and the number of writes", []any{response.Approvals{Approved: agents}, 1}, []any{got, writes})
}

func TestApproveRejectsList(t *testing.T) {
	t.Parallel()
	s := start(t)
	good := expectedAgent("shop-1", 1)
	s.requestApprovals(good)
	for want, bad := range map[string]response.ExpectedAgent{
		"/agents/1/cluster": expectedAgent("a/b", 2),
		"/agents/1/key":     {Cluster: "shop-2", Key: "../" + good.Key},
	} {
		if body := s.must(400, "POST", "/v2/approve", encode(t, map[string]any{"agents": []any{good, bad}})).body; !strings.Contains(body, want) {
			t.Errorf("got %s, want %q", body, want)
		}
	}
	diff(t, "the number of clusters", 0, s.store.State().Len(intent.KindCluster))
}
