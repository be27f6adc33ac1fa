package relay

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestFailover checks that a relay goes on with another hub, and that a hub that comes back
// has the relay's configuration.
func TestFailover(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	hubs := []*hub{f.startHub(""), f.startHub(""), f.startHub("")}
	r := startRelay(t, f.config(fleettest.ClusterPath(1), hubs...))
	f.waitInSync(r, hubs[0])
	for i, h := range hubs[:2] {
		h.stop()
		putRoutes(t, f, "after", i+1, i+1)
		f.waitInSync(r, hubs[2])
	}
	hubs[2].stop()
	putRoutes(t, f, "alone", 3, 3)
	f.waitInSync(r, f.startHub(hubs[1].addr))
}

// TestUnreadyHub checks that a relay goes on with another hub when one does not become ready.
func TestUnreadyHub(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h := f.startHub("")
	unready := &fleet{t: t, store: testStore{fleettest.NewMemoryStore()}, authority: f.authority, servers: f.servers}
	unready.store.Ready = make(chan struct{})
	other := unready.startHub("")
	c := f.config(fleettest.ClusterPath(1), other, other, other, h) // it most likely begins with the other one
	f.startInSync(c, h)
}

// TestHubBehind checks that a relay does not stay with a hub that is behind it.
func TestHubBehind(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	f.store.MustApply(t, regionRole(t, 1))
	h, current := f.startHub(""), f.startHub("")
	region := startRelay(t, f.region([]int{1}, h))
	wait.True(t, "both clusters have their configuration", func() bool { return strings.Count(statusOf(t, region), `"revision":0`) == 0 })
	h.stop()
	putRoutes(t, f, "second", 1, 1)
	c := f.config(fleettest.ClusterPath(1), current)
	r := f.startInSync(c, current)
	mustStop(t, r)
	behind := region.XDSTLSAddr().String()
	c.Hubs = []string{behind, behind, behind, current.addr} // it most likely begins with the one that is behind
	r = startRelay(t, c)
	putRoutes(t, f, "third", 1, 1)
	f.waitInSync(r, current)
}

// TestHubCutOff checks that a relay leaves a hub that has lost the others, and that such a hub
// still serves a relay that has less or nothing.
func TestHubCutOff(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	cutOff := f.startHub("")
	c := f.config(fleettest.ClusterPath(1), cutOff)
	r := f.startInSync(c, cutOff)
	cutOff.isCutOff.Store(true)
	waitForStatus(t, r, "the relay has left the hub", "may be behind")
	mustStop(t, r)
	putRoutes(t, f, "second", 1, 1)
	r = startRelay(t, c)
	f.waitInSync(r, cutOff)
	mustStop(t, r)
	c.Hubs = append(c.Hubs, f.startHub("").addr)
	r = startRelay(t, c)
	waitForStatus(t, r, "the other hub serves the relay", `"connected":true`)
	f.startInSync(f.config(fleettest.ClusterPath(0), cutOff), cutOff)
}
