package intentapi_test

import (
	"sync/atomic"
	"testing"

	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/raftstore"
)

// TestTenantDoesNotHoldUpWrites makes a tenant's write stale, and blocks its retry until an admin's write has
// completed.
func TestTenantDoesNotHoldUpWrites(t *testing.T) {
	var tenantsProposals atomic.Int64
	var isArmed atomic.Bool
	store, waits, goOn := &faultyStore{}, make(chan struct{}), make(chan struct{})
	store.beforePropose = func() {
		if isArmed.Load() && tenantsProposals.Add(1) == 2 {
			close(waits)
			<-goOn
		}
	}
	s, issuer := startWithAccess(t, func(c *intentapi.Config, _ *raftstore.Config) { c.Store = store })
	root, editor := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor"))
	editor.must(200, "PUT", clientPath, webReading("/a"))
	behind := s.store.State()
	editor.must(200, "PUT", clientPath, webReading("/b"))
	store.paused.Store(behind)
	isArmed.Store(true)
	status := make(chan int)
	go func() { status <- editor.raw("PUT", clientPath, webReading("/c")).status }()
	<-waits
	admins := root.raw("PUT", acmePrefix+"new", bodyAt(acmePrefix+"new", "")).status
	close(goOn)
	diff(t, "statuses", []int{201, 200}, []int{admins, <-status})
}

// TestRepeatedClaimIsNotProposed checks that an installer that resends the same cluster record adds nothing to
// the Raft log.
func TestRepeatedClaimIsNotProposed(t *testing.T) {
	var proposals atomic.Int64
	store := &faultyStore{beforePropose: func() { proposals.Add(1) }}
	s, issuer := startWithAccess(t, func(c *intentapi.Config, _ *raftstore.Config) { c.Store = store })
	installer, claim := s.withToken(issuer.Token("installer")), bodyAt(edge1, `"region":"elsewhere"`)
	installer.must(200, "POST", edge1URL+"/bundle", claim)
	before := proposals.Load()
	installer.must(200, "POST", edge1URL+"/bundle", claim)
	diff(t, "proposals", before, proposals.Load())
}
