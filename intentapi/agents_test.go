package intentapi_test

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/access/accesstest"
)

const agentPath = "/v2/clusters/acme~edge-1/agent"

// cluster creates a cluster.
func (s *server) cluster(name string) {
	s.t.Helper()
	s.must(201, "PUT", acmePrefix+name, emptySpec)
}

// TestJoinToken creates a join token, and checks that no later response contains the token, its hash or the
// agent CA's key.
func TestJoinToken(t *testing.T) {
	s := start(t)
	s.cluster("edge-1")
	events := s.events(t.Context(), "?sinceRevision=1")
	s.must(404, "GET", "/v2/agent-ca", "")
	before := time.Now().Truncate(time.Millisecond)
	created := s.must(201, "POST", "/v2/clusters/acme~edge-1/join-tokens", `{}`)
	if created.header.Get("Cache-Control") != "no-store" {
		t.Error("the response may be stored")
	}
	var token struct {
		Cluster, Token string
		ExpiresAt      time.Time
	}
	parseInto(t, created.body, &token)
	if expires := token.ExpiresAt.Sub(before); token.Cluster != "acme/edge-1" || expires < time.Hour || expires > time.Hour+time.Minute {
		t.Errorf("the token is for cluster %s and expires after %s", token.Cluster, expires)
	}
	cluster, hash := access.ParseJoinToken(token.Token)
	diff(t, "the cluster in the token", intent.ClusterPath("acme", "edge-1"), cluster)
	diff(t, "the token in the store", []intent.JoinToken{{Hash: hash, ExpiresAt: token.ExpiresAt}}, s.store.State().Agent(cluster).JoinTokens)
	authority := s.store.State().Get(intent.AgentCAPath)
	s.must(201, "POST", "/v2/clusters/acme~edge-1/join-tokens", `{"spec":{"validFor":"168h"}}`)
	if s.store.State().Get(intent.AgentCAPath) != authority {
		t.Error("the second token has replaced the agent CA")
	}

	key := authority.AgentCASpec().PrivateKey
	secrets := []string{token.Token, hash, strings.Split(key, "\n")[1]}
	for what, answer := range map[string]string{
		"agent":       s.must(200, "GET", agentPath, "").body,
		"authority":   s.must(200, "GET", "/v2/agent-ca", "").body,
		"cluster":     s.must(200, "GET", acmePrefix+"edge-1", "").body,
		"audit":       s.must(200, "GET", "/v2/history", "").body,
		"first event": next(t, events).Data, "second event": next(t, events).Data, "third event": next(t, events).Data,
		"log": s.log.String(),
	} {
		for _, secret := range secrets {
			if strings.Contains(answer, secret) {
				t.Errorf("%s shows a secret: %s", what, answer)
			}
		}
		if !strings.Contains(answer, "agent") && what != "cluster" {
			t.Errorf("%s says nothing of agents: %s", what, answer)
		}
	}
}

func TestJoinTokenRefuses(t *testing.T) {
	s := start(t)
	s.cluster("edge-1")
	s.must(404, "POST", "/v2/clusters/acme~none/join-tokens", `{}`)
	s.must(400, "POST", "/v2/clusters/acme~edge-1/join-tokens", `{"validFor":"1h"}`)
	for _, validFor := range []string{"", "1", "-1h", "169h"} {
		s.must(422, "POST", "/v2/clusters/acme~edge-1/join-tokens", `{"spec":{"validFor":"`+validFor+`"}}`)
	}
	s.must(404, "PUT", "/v2/clusters/acme~none/quarantine", "")
}

// TestConcurrentJoinTokens creates many tokens concurrently in a store that has no agent CA yet. No token may
// be lost.
func TestConcurrentJoinTokens(t *testing.T) {
	s := start(t)
	s.cluster("edge-1")
	const n = 20
	var requests sync.WaitGroup
	for range n {
		requests.Go(func() {
			if r := s.raw("POST", "/v2/clusters/acme~edge-1/join-tokens", `{}`); r.status != 201 {
				t.Errorf("status %d: %s", r.status, r.body)
			}
		})
	}
	requests.Wait()
	diff(t, "tokens", n, len(s.store.State().Agent(intent.ClusterPath("acme", "edge-1")).JoinTokens))
}

// TestAgentDecisions revokes a cluster's agents twice within one second, by quarantining and releasing the
// cluster, and accepts the timeline.
func TestAgentDecisions(t *testing.T) {
	s := start(t)
	s.cluster("edge-1")
	s.must(201, "POST", "/v2/clusters/acme~edge-1/join-tokens", `{}`)
	agent := func() intent.AgentSpec { return s.store.State().Agent(intent.ClusterPath("acme", "edge-1")) }
	var last time.Time
	for _, method := range []string{"PUT", "DELETE"} {
		now := time.Now().Truncate(time.Second)
		s.must(200, method, "/v2/clusters/acme~edge-1/quarantine", "")
		if from := agent().CertificatesValidFrom; from.Before(now) || !from.After(last) || len(agent().JoinTokens) > 0 {
			t.Errorf("revoked at %s, after %s: %+v", now, last, agent())
		}
		last = agent().CertificatesValidFrom
	}
	s.must(200, "POST", "/v2/resume?cluster=acme/edge-1", "")
	diff(t, "revoked before", last, agent().CertificatesValidFrom)
}

func newAgentCA(t testing.TB) *v1.AgentCASpec {
	return accesstest.SpecOf(t, accesstest.NewAgentCA(t, time.Now()))
}

func agentCABody(t testing.TB, spec *v1.AgentCASpec) string {
	t.Helper()
	return encode(t, map[string]any{"metadata": map[string]any{"name": "agent-ca"}, "spec": spec})
}

// TestAgentCA supplies an agent CA, and replaces it with a second CA while the first CA's certificates remain
// valid.
func TestAgentCA(t *testing.T) {
	s := start(t)
	first, second := newAgentCA(t), newAgentCA(t)
	answer := s.must(201, "PUT", "/v2/agent-ca", agentCABody(t, first)).body
	if !strings.Contains(answer, `"privateKey":"sha256:`) {
		t.Errorf("the answer has no fingerprint: %s", answer)
	}
	s.must(422, "PUT", "/v2/agent-ca", agentCABody(t, &v1.AgentCASpec{Certificate: first.Certificate, PrivateKey: second.PrivateKey}))
	both := &v1.AgentCASpec{Certificate: second.Certificate + first.Certificate, PrivateKey: second.PrivateKey}
	s.must(200, "PUT", "/v2/agent-ca", agentCABody(t, both))
	diff(t, "the keys during the rotation", second.PrivateKey+first.PrivateKey, s.store.State().Get(intent.AgentCAPath).AgentCASpec().PrivateKey)
	// Later, a user who does not have the key removes the old certificate.
	shown := s.must(200, "GET", "/v2/agent-ca", "").decoded(t).(map[string]any)
	shown["spec"].(map[string]any)["certificate"] = second.Certificate
	s.must(200, "PUT", "/v2/agent-ca", encode(t, shown))
	diff(t, "the authority", second, s.store.State().Get(intent.AgentCAPath).AgentCASpec())
}
