package relay

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// route returns the operation that stores a VirtualService for cluster 1, which leads to a
// host.
func route(t testing.TB, i int, host string) intent.Op {
	t.Helper()
	r := fleettest.IstioResourceSpec(fmt.Sprint("route", i), 1)
	r.Resource.Spec = fmt.Appendf(nil, `{"hosts":["route%d.example"],"http":[{"route":[{"destination":{"host":"%s.example"}}]}]}`, i, host)
	return fleettest.PutOp(t, fleettest.IstioResourcePath(0, i), r)
}

// putRoutes stores the VirtualServices with the numbers from first to last.
func putRoutes(t *testing.T, f *fleet, host string, first, last int) {
	t.Helper()
	for i := first; i <= last; i++ {
		f.store.MustApply(t, route(t, i, host))
	}
}

// TestOffline checks that a relay serves its stored configuration when it starts without a hub, and that
// it then gets only the changes.
func TestOffline(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 200)
	h := f.startHub("")
	c := f.config(fleettest.ClusterPath(1), h)
	r := f.startInSync(c, h)
	before := versions(r.mirror.Snapshot(fleettest.ClusterPath(1)))
	h.stop()
	mustStop(t, r)

	r = startRelay(t, c)
	if !r.mirror.IsReady() || versions(r.mirror.Snapshot(fleettest.ClusterPath(1))) != before {
		t.Fatal("without a hub, the relay does not serve its stored configuration")
	}
	if n := len(connectIstiod(t, r).Next().Resources); n < 200 {
		t.Fatalf("an istiod gets %d resources", n)
	}

	putRoutes(t, f, "second", 1, 3)
	h = f.startHub(h.addr)
	f.waitInSync(r, h)
	changed := 0
	snap := h.snapshots.Build(f.store.Set(), fleettest.ClusterPath(1))
	for i := 1; i <= 3; i++ {
		for _, o := range snap.ObjectsOf(fleettest.IstioResourcePath(0, i)) {
			changed += o.Size()
		}
	}
	received := testutil.ToFloat64(r.metrics.traffic.WithLabelValues("received"))
	if limit := float64(3*changed + 4096); received > limit {
		t.Errorf("the relay received %.0f bytes after three changes, want at most %.0f", received, limit)
	}
}

// statusOf returns the status page of a relay.
func statusOf(t *testing.T, r *Relay) string {
	t.Helper()
	page, err := process.Get("http://" + r.HTTPAddr().String() + "/status")
	if err != nil {
		t.Fatal(err)
	}
	return page
}

// waitForStatus waits until the status page has the text that shows a condition.
func waitForStatus(t *testing.T, r *Relay, condition, text string) {
	t.Helper()
	wait.True(t, condition, func() bool { return strings.Contains(statusOf(t, r), text) })
}

// TestThreeDaysAway checks that a relay that was away for three days and 10,000 changes gets
// one update, after which both sides have the same.
func TestThreeDaysAway(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 100)
	h := f.startHub("")
	c := f.config(fleettest.ClusterPath(1), h)
	r := f.startInSync(c, h)
	mustStop(t, r)
	h.stop()

	for i := range 10_000 {
		f.store.MustApply(t, route(t, 1+i%120, fmt.Sprint("day", i)))
	}
	c.now = func() time.Time { return time.Now().Add(3 * 24 * time.Hour) }
	r = startRelay(t, c)
	h = f.startHub(h.addr)
	f.waitInSync(r, h)
	if updates := testutil.ToFloat64(r.metrics.updates.WithLabelValues("applied")); updates != 1 {
		t.Errorf("the relay applied %v updates, want one", updates)
	}
}

// TestChain checks that a relay can be the hub of two others: one of its own cluster, and one
// of another cluster for which it has the role edge.
func TestChain(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 20)
	h := f.startHub("")
	f.store.MustApply(t, regionRole(t, 1))
	region := f.startInSync(f.region([]int{1}, h), h)

	var leaves []*Relay
	for i := range 2 {
		c := f.config(fleettest.ClusterPath(i), &hub{addr: region.XDSTLSAddr().String()})
		leaves = append(leaves, startRelay(t, c))
		f.waitInSync(leaves[i], h)
	}
	putRoutes(t, f, "second", 1, 3)
	f.waitInSync(leaves[1], h)
	if n := len(connectIstiod(t, leaves[1]).Next().Resources); n < 20 {
		t.Errorf("an istiod at the end gets %d resources", n)
	}

	// The hub gets the report of a relay that it does not see.
	reported := map[intent.Path]bool{}
	wait.True(t, "the hub has the reports of both clusters", func() bool {
		for _, a := range h.tracker.TakeAcknowledgments() {
			reported[a.Cluster] = reported[a.Cluster] || a.Relay != nil
		}
		return reported[fleettest.ClusterPath(0)] && reported[fleettest.ClusterPath(1)]
	})

	// A revocation also reaches relays that the hub does not see.
	f.store.MustApply(t, f.store.Set().PutRelay(fleettest.ClusterPath(1), intent.RelaySpec{CertificatesValidFrom: time.Now().Add(time.Second)}))
	waitForStatus(t, leaves[1], "the revoked relay is refused", "revoked")
	if status := statusOf(t, leaves[0]); !strings.Contains(status, `"connected":true`) {
		t.Errorf("the relay of the other cluster: %s", status)
	}
}
