package accesstest

import (
	"testing"
	"time"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/access"
)

// NewAgentCA returns a new agent CA.
func NewAgentCA(t testing.TB, now time.Time) *access.CA {
	t.Helper()
	ca, err := access.NewCA(now)
	if err != nil {
		t.Fatal(err)
	}
	return ca
}

// SpecOf returns an agent CA in its stored form.
func SpecOf(t testing.TB, ca *access.CA) *v1.AgentCASpec {
	t.Helper()
	spec, err := ca.Spec()
	if err != nil {
		t.Fatal(err)
	}
	return spec
}
