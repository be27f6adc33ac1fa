package agent

import (
	"crypto/x509"
	"errors"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestReturnThroughProxy joins an agent with a wrong clock through a TCP proxy. While the agent is offline, the
// agent CA is rotated, and the hub restarts with a certificate from another CA.
func TestReturnThroughProxy(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h, cluster := f.startHub(""), fleettest.ClusterPath(1)
	c := f.config(cluster, &hub{addr: startWireMeter(t, h.addr).addr})
	c.Token, c.now = f.newToken(cluster), func() time.Time { return time.Now().Add(200 * day) }
	testfile.Remove(t, c.identityPath())
	mustStop(t, f.startInSync(c, h))

	next := accesstest.NewAgentCA(t, time.Now())
	next.Certificates = append(next.Certificates, f.ca.Certificates...)
	f.store.MustApply(t, putCA(t, next))
	h.stop()
	f.servers = accesstest.NewCA(t)
	h = f.startHub(h.addr)
	putRoutes(t, f, "meanwhile", 1, 1)

	a := f.startInSync(c, h)
	wait.True(t, "the returning agent has a certificate of the next authority", func() bool {
		return a.identity.current.Load().certificate.CheckSignatureFrom(next.Certificates[0]) == nil
	})
}

// TestAgentIsNoHub checks that an agent certificate, which may have been stolen, can't be used to impersonate a
// hub.
func TestAgentIsNoHub(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	_, a := f.startHubAndAgent()
	chain := []*x509.Certificate{a.identity.current.Load().certificate, f.ca.Certificates[0]}
	if err := a.upstream.trust.verify(chain); !errors.Is(err, errUnknownHub) {
		t.Errorf("got %v, want %v", err, errUnknownHub)
	}
}
