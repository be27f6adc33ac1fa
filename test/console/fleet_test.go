package console

import (
	"fmt"
	"net/http"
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

// TestLongNames checks that long names of clusters, regions and objects stay within their rows, and can be read in full.
func TestLongNames(t *testing.T) {
	node := startExample(t)
	const prefix = "gke-acme-prod-europe-west4-"
	for _, name := range []string{"checkout", "checkout-canary"} {
		const spec = "region: northamerica-northeast1, zone: montreal-datacenter-b"
		node.Run(t, document("Cluster", "name: "+prefix+name, spec), "apply", "-f", "-")
	}
	const cutOff = `[...document.querySelectorAll('.rows .name, .objects .name')]
		.filter((e) => e.scrollWidth > e.clientWidth || e.scrollHeight > e.clientHeight).map((e) => e.textContent).join()`
	b := browser(t)
	for _, width := range []int64{1360, 1100, 820, 360} {
		p := newPage(t, b, width, 860)
		p.open(node.URL())
		p.see(prefix + "checkout-canary")
		p.checkLayout(fmt.Sprint("the fleet at ", width))
		p.expectValue(cutOff, "")
		p.click("shop-1")
		p.see("AuthorizationPolicy")
		p.expectValue(cutOff, "")
	}
}

// TestClusterBehind checks that the lists of the fleet and of a rollout say why a connected cluster is pending.
func TestClusterBehind(t *testing.T) {
	node := meshwright.Start(t)
	node.Run(t, "", "apply", "-f", "../../deploy/example/fleet.yaml")
	connectCluster(t, node.XDSAddr(1), "shop-2.edge.example")
	slow := &meshwright.XDSClient{Authority: "shop-1.edge.example", Addrs: []string{node.XDSAddr(1)}}
	slow.Connect(t)
	p := newPage(t, browser(t), 1400, 900)
	p.open(node.URL())
	p.see("All 2 clusters are in sync")

	slow.IsStuck.Store(true)
	changed := strings.Replace(catalogDoc(8080), "GET /items,", "GET /items, GET /offers,", 1)
	node.StartRollout(t, http.MethodPost, "/v2/apply", changed, `{"waves":[{"percent":100}],"soak":"5m"}`)
	p.expectValue(fleetDetails, "the cluster has not acknowledged the latest changes|connected")
	p.click("Rollout ")
	p.expectValue("[...document.querySelectorAll('.steps .reason')].map((e) => e.textContent).join('|')",
		"shop-1: the cluster has not acknowledged its AuthorizationPolicy objects")
}
