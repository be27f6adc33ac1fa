package agent

import (
	"slices"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestNewCA checks that agents switch to a new agent CA when the store's CA is rotated.
func TestNewCA(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h, r := f.startHubAndAgent()
	next := accesstest.NewAgentCA(t, time.Now())
	next.Certificates = append(next.Certificates, f.ca.Certificates...)
	f.store.MustApply(t, putCA(t, next))
	wait.True(t, "the agent knows the authority without any change", func() bool {
		return slices.ContainsFunc(r.identity.current.Load().cas, next.Certificates[0].Equal)
	})
	putRoutes(t, f, "second", 1, 1)
	f.waitInSync(r, h)
}
