package agent

import (
	"slices"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestNewAuthority checks that agents follow when the store gets another agent authority, also
// one that has another agent as its hub.
func TestNewAuthority(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	f.store.MustApply(t, regionRole(t, 1))
	h := f.startHub("")
	region := startAgent(t, f.region([]int{1}, h))
	r := startAgent(t, f.config(fleettest.ClusterPath(1), &hub{addr: region.XDSTLSAddr().String()}))
	f.waitInSync(r, h)
	next := accesstest.NewAgentAuthority(t, time.Now())
	next.Certificates = append(next.Certificates, f.authority.Certificates...)
	f.store.MustApply(t, putAuthority(t, next))
	wait.True(t, "the first agent knows the authority without any change", func() bool {
		return slices.ContainsFunc(region.identity.current.Load().authorities, next.Certificates[0].Equal)
	})
	putRoutes(t, f, "second", 1, 1)
	f.waitInSync(r, h)
}
