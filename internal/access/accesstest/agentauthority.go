package accesstest

import (
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access"
)

// NewAgentAuthority returns a new authority for the certificates of agents.
func NewAgentAuthority(t testing.TB, now time.Time) *access.Authority {
	t.Helper()
	authority, err := access.NewAuthority(now)
	if err != nil {
		t.Fatal(err)
	}
	return authority
}

// SpecOf returns an agent authority as the store keeps it.
func SpecOf(t testing.TB, authority *access.Authority) *intent.AgentAuthoritySpec {
	t.Helper()
	spec, err := authority.Spec()
	if err != nil {
		t.Fatal(err)
	}
	return spec
}
