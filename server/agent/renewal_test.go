package agent

import (
	"slices"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestNewAuthority checks that agents follow when the store gets another agent authority.
func TestNewAuthority(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h, r := f.startHubAndAgent()
	next := accesstest.NewAgentAuthority(t, time.Now())
	next.Certificates = append(next.Certificates, f.authority.Certificates...)
	f.store.MustApply(t, putAuthority(t, next))
	wait.True(t, "the agent knows the authority without any change", func() bool {
		return slices.ContainsFunc(r.identity.current.Load().authorities, next.Certificates[0].Equal)
	})
	putRoutes(t, f, "second", 1, 1)
	f.waitInSync(r, h)
}
