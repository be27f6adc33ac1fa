package console

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/test/meshwright"
)

// fleetDetails is a script that returns the Details column of the Fleet page, without its relative times.
const fleetDetails = `[...document.querySelectorAll('.rows .detail')]
	.map((e) => e.textContent.replace(/ (just now|\d+ \w+ ago)/, '')).join('|')`

// TestLastSeenAfterRestart checks that a restarted hub doesn't claim to know when a cluster disconnected.
func TestLastSeenAfterRestart(t *testing.T) {
	node := meshwright.Start(t)
	node.Run(t, "", "apply", "-f", "../../deploy/example/fleet.yaml")
	disconnect := connectCluster(t, node.XDSAddr(1), "shop-1.edge.example")
	connectCluster(t, node.XDSAddr(1), "shop-2.edge.example")
	p := newPage(t, browser(t), 1400, 900)
	p.open(node.URL())
	p.see("All 2 clusters are in sync")
	disconnect()
	p.expectValue(fleetDetails, "last seen|connected")

	node.Stop(t)
	node.Launch(t)
	node.WaitReady(t)
	p.expectValue(fleetDetails, "last update|connected")
	p.click("shop-1")
	p.see("This cluster is offline. The hub doesn't know since when. The cluster sent its last update ")
	status, _ := node.TryRun(t, "", "status", "shop-1")
	if !strings.Contains(status, "The hub doesn't know when the cluster disconnected. Its last update was at ") {
		t.Errorf("the status is:\n%s", status)
	}
	p.visit("/ui/why?client=frontend&service=catalog")
	p.see("shop-1 is disconnected from the hub (last update at ")
}
