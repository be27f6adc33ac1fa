package intentapi_test

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/raftstore"
)

// TestSharedTokenIsSecret creates a shared token, and checks that no later response contains the token or its
// hash.
func TestSharedTokenIsSecret(t *testing.T) {
	s := start(t)
	s.cluster("edge-1")
	events := s.events(t.Context(), "?sinceRevision=1")
	var token response.JoinToken
	parseInto(t, s.must(201, "POST", "/v2/shared-tokens", `{"spec":{"provider":"acme"}}`).body, &token)
	id, hash := access.ParseSharedToken(token.Token)
	secret, _, _ := strings.Cut(strings.TrimPrefix(token.Token, "acme/*/"), ":")
	for what, answer := range map[string]string{
		"list": s.must(200, "GET", "/v2/shared-tokens", "").body, "audit": s.must(200, "GET", "/v2/history", "").body,
		"event": next(t, events).Data, "log": s.log.String(),
	} {
		if strings.Contains(answer, hash) || strings.Contains(answer, secret) || !strings.Contains(answer, id) {
			t.Errorf("the %s shows a secret, or lacks the ID %s: %s", what, id, answer)
		}
	}
}

func TestSharedTokenRefuses(t *testing.T) {
	s := start(t)
	for body, status := range map[string]int{
		`{}`:                          400,
		`{"spec":{"provider":"a/b"}}`: 422,
		`{"spec":{"provider":"acme","labels":{"a b":"c"}}}`:        422,
		`{"spec":{"provider":"acme","trustDomainSuffix":"$(id)"}}`: 422,
		`{"spec":{"provider":"acme","region":"$(id)"}}`:            422,
		`{"spec":{"provider":"acme","zone":"a b"}}`:                422,
		`{"spec":{"provider":"acme","validFor":"2161h"}}`:          422,
	} {
		s.must(status, "POST", "/v2/shared-tokens", body)
	}
	s.must(404, "DELETE", "/v2/shared-tokens/none", "")
}

// TestScriptNeedsAddress checks that a node stores nothing if it can't generate a working script.
func TestScriptNeedsAddress(t *testing.T) {
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) { c.AgentHubs = nil })
	before := s.store.State().Revision()
	s.must(409, "POST", "/v2/clusters/acme~edge-1/add", `{}`)
	s.must(409, "POST", "/v2/shared-tokens", `{"spec":{"provider":"acme"}}`)
	diff(t, "the revision", before, s.store.State().Revision())
}
